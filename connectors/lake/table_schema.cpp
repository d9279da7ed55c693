#include <algorithm>
#include <random>
#include <set>

#include <weir/base/clock.hpp>
#include <weir/base/hex.hpp>
#include <weir/base/text.hpp>
#include <weir/connectors/number_text.hpp>
#include <weir/encoding/ascii.hpp>
#include <weir/lake/library.hpp>

namespace weir::lake {
namespace {

void require_types(LakeFormat format, const ParquetField& field) {
  table_type(format, field);
  std::set<std::string> names;
  for (const ParquetField& child : field.children) {
    require_types(format, child);
    if (format == LakeFormat::Delta && !names.insert(ascii::lowercase(child.name)).second)
      throw PermanentFailure("Delta ignores the case of names, so it would have two columns '" + child.name + "'");
  }
}

int bits_of(const std::string& type) {
  return type == "byte" ? 8 : type == "short" ? 16 : type == "int" || type == "integer" ? 32 : type == "long" ? 64 : 0;
}

}  // namespace

const Json& member(const Json& object, std::string_view key) {
  static const Json kNull;
  const auto found = object.find(key);
  return found == object.end() ? kNull : *found;
}

std::int64_t number_setting(const Json& settings, const std::string& key, std::int64_t fallback) {
  if (!member(settings, key).is_string()) return fallback;
  std::string_view text = settings.at(key).get_ref<const std::string&>();
  const std::int64_t number = take_number<std::int64_t>(text).value_or(0);
  return number > 0 ? number : fallback;
}

std::string random_uuid() {
  std::random_device random;
  std::string text = "xxxxxxxx-xxxx-4xxx-8xxx-xxxxxxxxxxxx";
  for (char& digit : text) {
    if (digit == 'x') digit = kHexDigits[random() % kHexDigits.size()];
  }
  return text;
}

std::int64_t now_ms() { return SystemClock().now().ms; }

std::string required_file(TableFolder& folder, const std::string& name) {
  auto bytes = folder.read(name);
  if (!bytes) throw MissingFile("its file " + name + " is missing");
  return std::move(*bytes);
}

void refuse_corrupt(const std::string& name) { throw PermanentFailure("its file " + name + " is truncated or corrupt"); }

std::string table_type(LakeFormat format, const ParquetField& field) {
  const bool is_delta = format == LakeFormat::Delta;
  const int bits = field.is_signed ? field.bits : 2 * field.bits;
  if (bits > 64 || (is_delta && field.type == ParquetType::Time))
    throw PermanentFailure(std::string(is_delta ? "Delta" : "Iceberg") + " has no type for '" + field.name + "', a " + type_name(field));
  switch (field.type) {
    case ParquetType::Integer: return bits == 64 ? "long" : !is_delta ? "int" : bits == 32 ? "integer" : bits == 16 ? "short" : "byte";
    case ParquetType::Timestamp:
      if (is_delta) return field.is_utc ? "timestamp" : "timestamp_ntz";
      return field.is_utc ? "timestamptz" : "timestamp";
    case ParquetType::List: return is_delta ? "array" : "list";
    default: return type_name(field);
  }
}

ParquetField conformed(LakeFormat format, ParquetField field, const TableField& table, const std::string& path) {
  const std::string own = table_type(format, field);
  std::string theirs = table.type;
  std::erase(theirs, ' ');
  if (field.type == ParquetType::Integer && bits_of(theirs) >= bits_of(own)) {
    field.bits = bits_of(theirs);
    field.is_signed = true;
  } else if (own != theirs) {
    throw PermanentFailure("its column '" + path + "' has the type " + table.type + ", but the job writes " + own);
  }
  if (field.type == ParquetType::Time) field.stored_unit_ns = ParquetField::kMicros;
  field.id = table.id;
  field.nullable = table.nullable;
  const auto path_of = [&](const std::string& name) { return path + (path.empty() || name.empty() ? "" : ".") + name; };
  for (ParquetField& child : field.children) {
    const auto column = std::ranges::find(table.children, child.name, &TableField::name);
    if (column == table.children.end()) throw PermanentFailure("it has no column '" + path_of(child.name) + "'; add it to the table first");
    child = conformed(format, child, *column, path_of(child.name));
  }
  for (const TableField& column : table.children) {
    if (!column.nullable && std::ranges::count(field.children, column.name, &ParquetField::name) == 0)
      throw PermanentFailure("its column '" + path_of(column.name) + "' cannot be NULL, but the job does not write it");
  }
  return field;
}

void require_partitions(const TableShape& shape, const std::vector<std::string>& of_table) {
  if (shape.partitioned_by == of_table) return;
  throw PermanentFailure("it is partitioned by (" + joined(of_table, ", ") + "), but the job by (" + joined(shape.partitioned_by, ", ") +
                         ")");
}

std::size_t column_index(const ParquetField& schema, const std::string& name) {
  const auto found = std::ranges::find(schema.children, name, &ParquetField::name);
  if (found == schema.children.end()) throw PermanentFailure("there is no column '" + name + "' to partition by");
  return found - schema.children.begin();
}

}  // namespace weir::lake

void weir::require_writable(LakeFormat format, const TableShape& shape) {
  lake::require_types(format, shape.schema);
  for (const std::string& name : shape.partitioned_by) {
    using enum ParquetType;
    const ParquetField& field = shape.schema.children[lake::column_index(shape.schema, name)];
    if (field.type != Text && field.type != Integer && field.type != Date && field.type != Boolean)
      throw PermanentFailure("a table is partitioned by strings, integers, dates or booleans, but '" + name + "' is a " + type_name(field));
    if (std::ranges::count(shape.partitioned_by, name) > 1) throw PermanentFailure("a table cannot be partitioned twice by '" + name + "'");
  }
  if (shape.partitioned_by.size() == shape.schema.children.size())
    throw PermanentFailure("a table needs a column that it is not partitioned by");
}
