#include <algorithm>
#include <deque>

#include <weir/connectors/number_text.hpp>
#include <weir/encoding/ascii.hpp>
#include <weir/lake/delta_library.hpp>

namespace weir::lake::delta {
namespace {

TableField primitive_field(std::string name) {
  using Type = ParquetType;
  static const std::map<std::string, TableField> kTypes{
      {"boolean", {.type = Type::Boolean}},
      {"byte", {.type = Type::Integer, .bits = 8}},
      {"short", {.type = Type::Integer, .bits = 16}},
      {"integer", {.type = Type::Integer, .bits = 32}},
      {"long", {.type = Type::Integer}},
      {"float", {.type = Type::Float}},
      {"double", {.type = Type::Double}},
      {"string", {.type = Type::Text}},
      {"binary", {.type = Type::Bytes}},
      {"date", {.type = Type::Date}},
      {"timestamp", {.type = Type::Timestamp}},
      {"timestamp_ntz", {.type = Type::Timestamp, .is_utc = false}},
  };
  if (const auto found = kTypes.find(name); found != kTypes.end()) return found->second;
  std::erase(name, ' ');
  const auto number_after = [&](char mark) {
    std::string_view rest = std::string_view(name).substr(name.find(mark) + 1);
    return take_number<int>(rest).value_or(-1);
  };
  const DecimalType digits{number_after('('), number_after(',')};
  if (name.starts_with("varchar(") || name.starts_with("char("))
    return {.type = Type::Text, .max_characters = std::max(digits.precision, 0)};
  if (name.starts_with("decimal(") && digits.scale >= 0 && digits.precision >= std::max(digits.scale, 1) &&
      digits.precision <= kMaxPrecision)
    return {.type = Type::Decimal, .digits = digits};
  return {.type = Type::Bytes, .unsupported_type = name.empty() ? "unknown" : name};
}

/// Spark stores VARCHAR as a string, and keeps the declared type in the metadata: "struct<a:string,b:array<varchar(3)>>". Returns the
/// limits of the strings in such a text, in order.
std::deque<int> declared_lengths(const std::string& type) {
  std::deque<int> lengths;
  for (std::size_t begin = 0, end = 0; begin < type.size(); begin = end + 1) {
    end = std::min(type.find_first_of("<>,:", begin), type.size());
    const TableField word = primitive_field(type.substr(begin, end - begin));
    if (word.type == ParquetType::Text && type[end] != ':') lengths.push_back(word.max_characters);
  }
  return lengths;
}

void assign_lengths(TableField& field, std::deque<int>& lengths) {
  for (TableField& child : field.children) assign_lengths(child, lengths);
  if (field.type != ParquetType::Text || lengths.empty()) return;
  field.max_characters = lengths.front();
  lengths.pop_front();
}

void apply_field_metadata(TableField& field, const Json& metadata, ColumnMapping mapping) {
  if (mapping != ColumnMapping::None) {
    field.id = metadata.at("delta.columnMapping.id").get<int>();
    field.physical_name = metadata.at("delta.columnMapping.physicalName").get<std::string>();
  }
  if (const Json& comment = member(metadata, "comment"); comment.is_string()) field.comment = comment.get<std::string>();
  if (const Json& declared = member(metadata, "__CHAR_VARCHAR_TYPE_STRING"); declared.is_string()) {
    std::deque<int> lengths = declared_lengths(declared.get<std::string>());
    assign_lengths(field, lengths);
  }
  field.has_default = metadata.contains("CURRENT_DEFAULT") || metadata.contains("delta.identity.start");
}

TableField parse_type(const Json& type, ColumnMapping mapping) {
  const auto child = [&](std::string name, const Json& child_type, const Json& nullable) {
    TableField field = parse_type(child_type, mapping);
    field.name = std::move(name);
    field.nullable = nullable.get<bool>();
    return field;
  };
  const auto kind = (type.is_string() ? type : type.at("type")).get<std::string>();
  if (kind == "udt") return parse_type(type.at("sqlType"), mapping);
  if (kind == "array") return {.type = ParquetType::List, .children = {child("element", type.at("elementType"), type.at("containsNull"))}};
  if (kind == "map") {
    const TableField entry{
        .children = {child("key", type.at("keyType"), false), child("value", type.at("valueType"), type.at("valueContainsNull"))}};
    return {.type = ParquetType::Map, .children = {entry}};
  }
  if (kind != "struct") return primitive_field(kind);
  TableField row;
  for (const Json& field : type.at("fields")) {
    if (field.at("type") == "void") continue;
    row.children.push_back(child(field.at("name").get<std::string>(), field.at("type"), field.at("nullable")));
    apply_field_metadata(row.children.back(), member(field, "metadata"), mapping);
  }
  return row;
}

}  // namespace

ColumnMapping column_mapping(const TableState& table) {
  const std::string mode = table.property("delta.columnMapping.mode");
  if (mode.empty() || mode == "none") return ColumnMapping::None;
  if (table.protocol.at("minReaderVersion") != 2 && !supports(table, "columnMapping")) return ColumnMapping::None;
  if (mode != "name" && mode != "id") throw PermanentFailure("it uses the column mapping mode '" + mode + "', which is not supported");
  return mode == "name" ? ColumnMapping::Name : ColumnMapping::Id;
}

Json schema_json(const TableState& table) { return parse_shallow(table.metadata.at("schemaString").get_ref<const std::string&>()); }

TableField table_schema(const TableState& table) {
  TableField schema = parse_type(schema_json(table), column_mapping(table));
  if (schema.type != ParquetType::Struct) throw PermanentFailure("its metadata is corrupt: the schema is not a struct");
  return schema;
}

std::vector<TableField> partition_columns(const TableState& table, const TableField& schema) {
  std::vector<TableField> columns;
  for (const Json& name : member(table.metadata, "partitionColumns")) {
    const auto found = std::ranges::find(schema.children, ascii::lowercase(name.get<std::string>()),
                                         [](const TableField& column) { return ascii::lowercase(column.name); });
    if (found == schema.children.end() || found->is_nested())
      throw PermanentFailure("it has no column " + name.dump() + " of a type that it can be partitioned by");
    columns.push_back(*found);
  }
  return columns;
}

bool is_widening(const std::string& from, const std::string& to) {
  const TableField narrow = primitive_field(from);
  const TableField wide = primitive_field(to);
  const bool is_integer = narrow.type == ParquetType::Integer;
  const DecimalType digits = is_integer ? DecimalType{narrow.bits == 64 ? 20 : 10, 0} : narrow.digits;
  switch (wide.type) {
    case ParquetType::Integer: return is_integer && narrow.bits <= wide.bits;
    case ParquetType::Double: return narrow.type == ParquetType::Float || (is_integer && narrow.bits <= 32);
    case ParquetType::Timestamp: return narrow.type == ParquetType::Date && !wide.is_utc;
    case ParquetType::Text: return narrow.type == ParquetType::Text;  // Spark has recorded changes of VARCHAR
    case ParquetType::Decimal:
      return digits.precision > 0 && wide.digits.scale >= digits.scale &&
             wide.digits.precision - wide.digits.scale >= digits.precision - digits.scale;
    default: return false;
  }
}

void visit_fields(const Json& type, const std::function<void(const std::string& name, const Json& metadata)>& visit) {
  if (!type.is_object()) return;
  for (const char* inner : {"elementType", "keyType", "valueType"}) visit_fields(member(type, inner), visit);
  for (const Json& field : member(type, "fields")) {
    visit(field.at("name").get<std::string>(), member(field, "metadata"));
    visit_fields(field.at("type"), visit);
  }
}

}  // namespace weir::lake::delta
