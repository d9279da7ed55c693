#include <weir/lake/mirror_columns.hpp>

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <set>

#include <weir/base/hash.hpp>
#include <weir/base/hex.hpp>
#include <weir/base/parse_whole.hpp>
#include <weir/connectors/table_difference.hpp>
#include <weir/encoding/ascii.hpp>
#include <weir/encoding/base64.hpp>
#include <weir/encoding/utf8.hpp>
#include <weir/lake/schema_matching.hpp>
#include <weir/record/calendar.hpp>

namespace weir::lake {
namespace {

using databases::TypeKind;

std::string short_hash(const std::string& text) {
  std::string digits;
  for (int shift = 0; shift < 32; shift += 8) append_hex(digits, static_cast<char>(hash_bytes(text) >> shift));
  return digits;
}

/// Times of day become strings, because Spark cannot read a table that has Iceberg's type `time`.
TableField mirrored_type(const databases::ColumnType& type) {
  const auto size = static_cast<int>(type.size);
  switch (type.kind) {
    case TypeKind::Boolean: return {.type = ParquetType::Boolean};
    case TypeKind::Integer: return {.type = ParquetType::Integer, .bits = size <= 32 ? 32 : 64};
    case TypeKind::Unsigned:
      if (size == 64) return {.type = ParquetType::Decimal, .digits = {20, 0}};
      return {.type = ParquetType::Integer, .bits = size < 32 ? 32 : 64};
    case TypeKind::Decimal:
      if (size == 0 || size > kMaxPrecision || type.scale > type.size) return {.type = ParquetType::Text};
      return {.type = ParquetType::Decimal, .digits = {size, static_cast<int>(type.scale)}};
    case TypeKind::Float: return {.type = size == 32 ? ParquetType::Float : ParquetType::Double};
    case TypeKind::Binary: return {.type = ParquetType::Bytes};
    case TypeKind::Date: return {.type = ParquetType::Date};
    case TypeKind::Timestamp:
    case TypeKind::Instant: return {.type = ParquetType::Timestamp, .is_utc = type.kind == TypeKind::Instant};
    default: return {.type = ParquetType::Text};
  }
}

/// Removes the padding that depends on the column's width, so that a value keeps its text when the column is widened.
std::string_view without_padding(std::string_view text, TypeKind kind) {
  if (kind == TypeKind::Char) return text.substr(0, text.find_last_not_of(' ') + 1);
  const bool has_fraction = kind == TypeKind::Decimal || kind == TypeKind::Time || kind == TypeKind::Elapsed;
  if (!has_fraction || text.find('.') == std::string_view::npos) return text;
  text = text.substr(0, text.find_last_not_of('0') + 1);
  return text.substr(0, text.find_last_not_of('.') + 1);
}

template <class Stored, class Parsed>
std::optional<Scalar> scalar_if(const Parsed& parsed) {
  return parsed ? std::optional<Scalar>(static_cast<Stored>(*parsed)) : std::nullopt;
}

std::string float_text(double number, std::uint32_t bits) {
  if (!std::isfinite(number)) return std::isnan(number) ? "NaN" : number > 0 ? "Infinity" : "-Infinity";
  std::array<char, 32> text{};
  char* const end = text.data() + text.size();
  return {text.data(),
          (bits == 32 ? std::to_chars(text.data(), end, static_cast<float>(number)) : std::to_chars(text.data(), end, number)).ptr};
}

/// The source's columns as the table has them now. Those of another job are matched by name.
databases::TableDefinition previous_definition(const TableDescription& table, const databases::SourceTable& source) {
  const auto stored = source_in(table.properties);
  databases::TableDefinition previous = stored ? stored->definition : source.definition;
  if (stored && stored->id == source.id) return previous;
  for (databases::ColumnDefinition& column : previous.columns) column.id = 0;
  return previous;
}

/// Handles a column of the table that the source no longer has, or never had.
void retire_column(const TableField& field, const databases::SourceTable& source, TableAlteration& alteration) {
  const auto has_its_name = [&](const auto& column) { return ascii::lowercase(column.name) == ascii::lowercase(field.name); };
  if (!field.nullable) alteration.columns.push_back({ColumnChange::Kind::MakeNullable, {field.name}});
  if (std::ranges::any_of(source.definition.columns, has_its_name))
    alteration.columns.push_back({ColumnChange::Kind::Rename, {field.name}, {.name = retired_name(field.name, source.version)}});
}

}  // namespace

std::string source_property(const databases::SourceTable& source) {
  std::string text;
  append_base64(text, source.packed());
  return text;
}

std::optional<databases::SourceTable> source_in(const Properties& properties) {
  if (!properties.contains(kMirrorSource)) return std::nullopt;
  return databases::SourceTable::unpacked(bytes_from_base64(properties.at(kMirrorSource)).value_or(""));
}

std::string mirrored_name(const databases::TableDefinition& source) {
  const std::string name = source.schema.empty() || source.schema == "public" ? source.name : source.schema + "_" + source.name;
  const auto is_unsafe = [](char byte) { return (byte & 0x80) == 0 && !ascii::is_letter_or_digit(byte) && byte != '-'; };
  std::string safe = name;
  std::ranges::replace_if(safe, is_unsafe, '_');
  return safe == name ? name : safe + "_" + short_hash(name);
}

std::string retired_name(const std::string& name, databases::SchemaVersion event) {
  return name + "_old_" + short_hash(std::to_string(event));
}

TableDefinition mirrored_table(const databases::TableDefinition& source) {
  TableDefinition table;
  for (const databases::ColumnDefinition& column : source.columns) {
    TableField& field = table.schema.children.emplace_back(mirrored_type(column.type));
    field.name = column.name;
    field.nullable = true;
  }
  for (const std::uint32_t index : source.key) {
    TableField& field = table.schema.children.at(index);
    field.nullable = false;
    if (source.columns[index].type.kind == TypeKind::Float) field.type = ParquetType::Text;  // Iceberg has no floating-point keys
    table.primary_key.push_back(field.name);
  }
  return table;
}

std::optional<Scalar> mirrored_value(std::string_view text, const databases::ColumnType& type, const TableField& field) {
  switch (field.type) {
    case ParquetType::Boolean: return Int128{text == "t" ? 1 : 0};
    case ParquetType::Integer: return scalar_if<Int128>(parse_whole<std::int64_t>(text));
    case ParquetType::Decimal: return scalar_if<Int128>(parse_decimal(text, field.digits, Rounding::Refuse));
    case ParquetType::Float:
    case ParquetType::Double:
      return type.size == 32 ? scalar_if<double>(parse_whole<float>(text)) : scalar_if<double>(parse_whole<double>(text));
    case ParquetType::Date:
      if (const auto date = parse_date(text); date && *date != Date::min() && *date != Date::max()) return Int128{date->days};
      return std::nullopt;
    case ParquetType::Timestamp: {
      const auto time = parse_timestamp(text);
      const Int128 count = time ? time->nanos() / field.unit_ns : 0;
      return time && count == static_cast<std::int64_t>(count) ? std::optional<Scalar>(count) : std::nullopt;
    }
    case ParquetType::Text: return is_utf8(text) ? std::optional<Scalar>(std::string(without_padding(text, type.kind))) : std::nullopt;
    default: return std::string(text);
  }
}

std::string unstorable_value(const databases::TableDefinition& source, const TableField& field, std::string_view text) {
  constexpr std::size_t kShownBytes = 40;
  const std::string shown = field.type == ParquetType::Text ? "invalid UTF-8" : "the value " + std::string(text.substr(0, kShownBytes));
  return "the column " + source.id() + "." + field.name + " has " + shown + ", which Iceberg's type " +
         table_type(LakeFormat::Iceberg, field) + " cannot store";
}

std::string source_text(const Scalar& value, const databases::ColumnType& type, const TableField& field) {
  if (const auto* text = std::get_if<std::string>(&value)) return *text;
  if (const auto* real = std::get_if<double>(&value)) return float_text(*real, type.size);
  const Int128 number = std::get<Int128>(value);
  if (field.type == ParquetType::Boolean) return number != 0 ? "t" : "f";
  if (field.type == ParquetType::Date) return to_text(Date{static_cast<std::int32_t>(number)});
  if (field.type == ParquetType::Timestamp) {
    const Timestamp time = Timestamp::from_nanos(number * field.unit_ns);
    return to_text(time.date()) + " " + to_text(time.time_of_day());
  }
  std::string text;
  append_decimal(text, {number, field.type == ParquetType::Decimal ? field.digits.scale : 0});
  return text;
}

void append_scalar(ParquetColumn& column, const ParquetField& field, const Scalar& value) {
  if (value.index() == 0) return column.add_null(field);
  column.nulls.push_back(0);
  if (const auto* integer = std::get_if<Int128>(&value)) column.integers.push_back(*integer);
  else if (const auto* real = std::get_if<double>(&value)) column.reals.push_back(*real);
  else column.add_text(std::get<std::string>(value));
}

std::optional<TableAlteration> mirror_alteration(const TableDescription& table, const databases::SchemaEvent& event,
                                                 SchemaChangeBehavior behavior, TruncatedRows truncated_rows) {
  using enum ColumnChange::Kind;
  const databases::TableDefinition& source = event.table.definition;
  const databases::TableDefinition previous = previous_definition(table, event.table);
  if (!has_same_key(previous, source)) return std::nullopt;
  const bool keeps = behavior != SchemaChangeBehavior::Evolve;
  TableAlteration alteration{.set_properties = {{kMirrorSource, source_property(event.table)}}};
  if (keeps && event.action == DatabaseAction::Truncate && (event.is_partial || truncated_rows == TruncatedRows::Keep))
    alteration.set_properties[kMirrorKeeps] = "data";
  if (keeps && event.action == DatabaseAction::Truncate && !event.is_partial && truncated_rows == TruncatedRows::Keep)
    alteration.set_properties[kMirrorTruncated] = "true";

  std::vector<ColumnChange> last;  // they take names that the other changes free
  std::set<std::string> matched;
  const TableField wanted = mirrored_table(source).schema;
  for (std::size_t i = 0; i < source.columns.size(); ++i) {
    const TableField& field = wanted.children[i];
    const auto place = find_column(previous, source.columns[i]);
    const TableField* const old = place ? find_field(table.schema, ColumnPath{previous.columns[*place].name}) : nullptr;
    if (old == nullptr) {
      last.push_back({Add, {field.name}, field});
      continue;
    }
    matched.insert(old->name);
    if (old->is_uuid || (!holds_values_of(*old, field) && !holds_values_of(field, *old))) return std::nullopt;
    if (!holds_values_of(*old, field)) alteration.columns.push_back({Widen, {old->name}, field});
    if (field.nullable && !old->nullable) alteration.columns.push_back({MakeNullable, {old->name}});
    if (old->name == field.name) continue;
    const std::string interim = retired_name(old->name, event.table.version);
    alteration.columns.push_back({Rename, {old->name}, {.name = interim}});
    last.push_back({Rename, {interim}, field});
  }
  for (const TableField& field : table.schema.children) {
    if (matched.contains(field.name)) continue;
    const bool is_dropped = std::ranges::count(previous.columns, field.name, &databases::ColumnDefinition::name) > 0;
    if (is_dropped && !keeps) alteration.columns.push_back({Drop, {field.name}});
    else retire_column(field, event.table, alteration);
    if (is_dropped && keeps) alteration.set_properties[kMirrorKeeps] = "data";
  }
  alteration.columns.insert(alteration.columns.end(), last.begin(), last.end());
  return alteration;
}

}  // namespace weir::lake
