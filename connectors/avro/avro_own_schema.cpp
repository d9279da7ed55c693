#include <weir/avro/avro_writing.hpp>
#include <weir/connectors/json_writing.hpp>

namespace weir {
namespace {

std::string named_type(std::string_view kind, const std::string& name) {
  std::string text = R"({"type":")" + std::string(kind) + R"(","name":)";
  append_json_text(text, name);
  return text;
}

std::string record_schema(const ValueType& type, const std::string& name, std::string_view name_field) {
  const ValuePart* left_out = match_fields({}, type, name_field).name;
  std::string fields;
  for (std::size_t i = 0; i < type.parts.size(); ++i) {
    const ValuePart& part = type.parts[i];
    if (&part == left_out) continue;
    const std::string field = field_name_of(type, i);
    fields += fields.empty() ? R"({"name":)" : R"(,{"name":)";
    append_json_text(fields, field);
    fields += R"(,"type":)" + avro_schema_text(*part.type, std::string(name).append(".").append(field).append("_type"), name_field);
    fields += part.type->is_nullable() ? R"(,"default":null})" : "}";  // so that registries allow such a field to be added
  }
  return named_type("record", name) + R"(,"fields":[)" + fields + "]}";
}

std::string enum_schema(const ValueType& type, const std::string& name) {
  std::string symbols;
  for (const EnumSymbol& symbol : type.symbols) append_json_text(symbols.append(symbols.empty() ? "" : ","), symbol.name);
  return named_type("enum", name) + R"(,"symbols":[)" + symbols + "]}";
}

}  // namespace

std::string avro_schema_text(const ValueType& type, const std::string& name, std::string_view name_field) {
  if (!type.symbols.empty()) return enum_schema(type, name);
  switch (type.kind) {
    case Kind::Bool: return R"("boolean")";
    case Kind::Int64:
    case Kind::UInt32:
    case Kind::UInt64:
    case Kind::Duration: return R"("long")";
    case Kind::Float32: return R"("float")";
    case Kind::Float64: return R"("double")";
    case Kind::Text: return R"("string")";
    case Kind::Time: return R"({"type":"long","logicalType":"timestamp-millis"})";
    case Kind::Timestamp: return R"({"type":"long","logicalType":"timestamp-micros"})";
    case Kind::Date: return R"({"type":"int","logicalType":"date"})";
    case Kind::TimeOfDay: return R"({"type":"long","logicalType":"time-micros"})";
    case Kind::Decimal64:
    case Kind::Decimal128:
      return R"({"type":"bytes","logicalType":"decimal","precision":)" + std::to_string(type.digits.precision) + R"(,"scale":)" +
             std::to_string(type.digits.scale) + "}";
    case Kind::Optional:
      if (type.is_required) return avro_schema_text(*type.element, name, name_field);
      if (type.element->is_nullable()) throw PermanentFailure("Avro has no optional of an optional: " + name);
      return R"(["null",)" + avro_schema_text(*type.element, name, name_field) + "]";
    case Kind::Map:
      if (type.element->parts[0].type->kind == Kind::Text)
        return R"({"type":"map","values":)" + avro_schema_text(*type.element->parts[1].type, name, name_field) + "}";
      [[fallthrough]];
    case Kind::List: return R"({"type":"array","items":)" + avro_schema_text(*type.element, name, name_field) + "}";
    case Kind::Record:
    case Kind::Tuple: return record_schema(type, name, name_field);
    default: return R"("int")";
  }
}

}  // namespace weir
