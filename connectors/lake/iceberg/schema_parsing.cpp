#include <algorithm>

#include <weir/base/hex.hpp>
#include <weir/encoding/ascii.hpp>
#include <weir/lake/iceberg_schema_library.hpp>
#include <weir/record/calendar.hpp>

namespace weir::lake::iceberg {
namespace {

void require_shallow(int depth) {
  constexpr int kMaxDepth = 100;  // bounds the stack
  if (depth > kMaxDepth) throw PermanentFailure("its schema is nested more than " + std::to_string(kMaxDepth) + " levels deep");
}

/// Returns -1 if there is no number between the two characters.
int number_between(std::string_view text, char before, char after) {
  text.remove_prefix(text.find(before) + 1);
  return parse_whole<int>(text.substr(0, text.find(after))).value_or(-1);
}

TableField primitive_named(std::string name) {
  using Type = ParquetType;
  static const std::map<std::string, TableField> kTypes{
      {"boolean", {.type = Type::Boolean}},
      {"int", {.type = Type::Integer, .bits = 32}},
      {"long", {.type = Type::Integer}},
      {"float", {.type = Type::Float}},
      {"double", {.type = Type::Double}},
      {"date", {.type = Type::Date}},
      {"time", {.type = Type::Time}},
      {"timestamp", {.type = Type::Timestamp, .is_utc = false}},
      {"timestamptz", {.type = Type::Timestamp}},
      {"timestamp_ns", {.type = Type::Timestamp, .unit_ns = 1, .is_utc = false}},
      {"timestamptz_ns", {.type = Type::Timestamp, .unit_ns = 1}},
      {"string", {.type = Type::Text}},
      {"uuid", {.type = Type::Bytes, .fixed_bytes = 16, .is_uuid = true}},
      {"binary", {.type = Type::Bytes}},
  };
  std::erase(name, ' ');
  if (kTypes.contains(name)) return kTypes.at(name);
  if (const int size = number_between(name, '[', ']'); name.starts_with("fixed[") && size > 0)
    return {.type = Type::Bytes, .fixed_bytes = size};
  const DecimalType digits{number_between(name, '(', ','), number_between(name, ',', ')')};
  if (name.starts_with("decimal(") && digits.scale >= 0 && digits.precision >= std::max(digits.scale, 1) &&
      digits.precision <= kMaxPrecision)
    return {.type = Type::Decimal, .digits = digits};
  return {.type = Type::Bytes, .unsupported_type = name.empty() ? "unknown" : name};
}

/// Reads the JSON form of a single value. Returns nothing for an invalid or nested one.
std::optional<Scalar> parse_default(const TableField& field, const Json& value) {
  using Type = ParquetType;
  if (field.type == Type::Boolean) return Int128{value.get<bool>()};
  if (field.type == Type::Integer) return Int128{value.get<std::int64_t>()};
  if (field.type == Type::Float && value.is_number()) return double{value.get<float>()};
  if (field.type == Type::Double && value.is_number()) return value.get<double>();
  if (!value.is_string()) return std::nullopt;
  std::string text = value;
  if (field.is_uuid) std::erase(text, '-');
  if (field.type == Type::Text) return text;
  if (field.type == Type::Bytes) return parse_hex(text);
  if (field.type == Type::Decimal) {
    if (const auto units = parse_decimal(text, field.digits, Rounding::Refuse)) return *units;
  }
  if (const auto date = parse_date(text); date && field.type == Type::Date) return Int128{date->days};
  if (const auto time = parse_time_of_day(text); time && field.type == Type::Time) return in_unit(time->nanos, 1, field.unit_ns);
  if (const auto time = parse_timestamp(text); time && field.type == Type::Timestamp) return in_unit(time->nanos(), 1, field.unit_ns);
  return std::nullopt;
}

struct SchemaParser {
  std::map<int, Scalar>* defaults = nullptr;  // collects the initial defaults

  TableField parse_root(const Json& schema) const {
    TableField root = parse_type(schema, 0);
    if (root.type != ParquetType::Struct) throw PermanentFailure("its schema is not a struct");
    return root;
  }

  TableField parse_type(const Json& type, int depth) const {
    require_shallow(++depth);
    if (type.is_string()) return primitive_named(ascii::lowercase(type.get<std::string>()));
    const auto inner = [&](const std::string& name) {
      TableField field = parse_type(type.at(name), depth);
      field.name = name;
      field.id = type.at(name + "-id");
      field.nullable = !type.value(name + "-required", true);
      return field;
    };
    if (type.at("type") == "list") return {.type = ParquetType::List, .children = {inner("element")}};
    if (type.at("type") == "map") return {.type = ParquetType::Map, .children = {TableField{.children = {inner("key"), inner("value")}}}};
    TableField record;
    for (const Json& child : type.at("fields")) record.children.push_back(parse_field(child, depth));
    return record;
  }

  TableField parse_field(const Json& given, int depth) const {
    TableField field = parse_type(given.at("type"), depth);
    if (const Json& initial = member(given, "initial-default"); defaults && !initial.is_null()) {
      if (const auto value = parse_default(field, initial)) (*defaults)[given.at("id")] = *value;
      else field = {.type = ParquetType::Bytes, .unsupported_type = table_type(LakeFormat::Iceberg, field) + " with a default value"};
    }
    field.name = given.at("name");
    field.id = given.at("id");
    field.nullable = !given.at("required").get<bool>();
    field.has_default = !member(given, "write-default").is_null();
    if (member(given, "doc").is_string()) field.comment = given.at("doc");
    return field;
  }
};

std::map<int, std::vector<std::string>> parse_name_mapping(const Json& fields, int depth) {
  require_shallow(++depth);
  std::map<int, std::vector<std::string>> names;
  for (const Json& field : fields) {
    if (const Json& id = member(field, "field-id"); !id.is_null()) field.at("names").get_to(names[id]);
    names.merge(parse_name_mapping(member(field, "fields"), depth));
  }
  return names;
}

}  // namespace

TableField parse_schema(const Json& schema) { return SchemaParser().parse_root(schema); }

ScanSchema parse_scan_schema(const Json& schema, const Properties& properties) {
  ScanSchema parsed{.root = {}, .matches_by_id = true};
  parsed.root = SchemaParser{&parsed.defaults}.parse_root(schema);
  if (const auto mapping = properties.find("schema.name-mapping.default"); mapping != properties.end())
    parsed.mapped_names = parse_name_mapping(Json::parse(mapping->second), 0);
  return parsed;
}

ColumnPath path_of(const TableField& schema, int id) {
  if (schema.type != ParquetType::Struct) return {};
  for (const TableField& child : schema.children) {
    ColumnPath path = path_of(child, id);
    if (child.id != id && path.empty()) continue;
    path.insert(path.begin(), child.name);
    return path;
  }
  return {};
}

}  // namespace weir::lake::iceberg
