#include <weir/avro/avro_writing.hpp>

#include <weir/connectors/json_writing.hpp>
#include <weir/connectors/text_scan.hpp>

namespace weir {
namespace {

std::string record_schema(const ValueType& type, const std::string& name) {
  std::string text = R"({"type":"record","name":)";
  append_json_text(text, name);
  text += R"(,"fields":[)";
  for (std::size_t i = 0; i < type.parts.size(); ++i) {
    const ValuePart& part = type.parts[i];
    const std::string field = part.name.empty() ? "_" + std::to_string(i) : std::string(part.name);
    text += i == 0 ? R"({"name":)" : R"(,{"name":)";
    append_json_text(text, field);
    text += R"(,"type":)" + avro_schema_text(*part.type, std::string(name).append(".").append(field).append("_type"));
    text += part.type->kind == Kind::Optional ? R"(,"default":null})" : "}";  // so that registries allow such a field to be added
  }
  return text + "]}";
}

void append_long(std::string& out, std::int64_t number) {
  std::uint64_t bits = static_cast<std::uint64_t>(number) << 1 ^ static_cast<std::uint64_t>(number >> 63);
  for (; bits >= 0x80; bits >>= 7) out += static_cast<char>(bits | 0x80);
  out += static_cast<char>(bits);
}

/// The count of an optional's elements is also its branch.
void append_elements(std::string& out, const ValueType& type, const void* container) {
  std::int64_t count = 0;
  type.each(container, [&](const void*) { ++count; });
  append_long(out, count);
  type.each(container, [&](const void* element) { append_avro(out, *type.element, element); });
  if (count > 0 && type.kind != Kind::Optional) append_long(out, 0);
}

}  // namespace

std::string avro_schema_text(const ValueType& type, const std::string& name) {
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
    case Kind::Optional:
      if (type.element->kind == Kind::Optional) throw PermanentFailure("Avro has no optional of an optional: " + name);
      return R"(["null",)" + avro_schema_text(*type.element, name) + "]";
    case Kind::Map:
      if (type.element->parts[0].type->kind == Kind::Text)
        return R"({"type":"map","values":)" + avro_schema_text(*type.element->parts[1].type, name) + "}";
      [[fallthrough]];
    case Kind::List: return R"({"type":"array","items":)" + avro_schema_text(*type.element, name) + "}";
    case Kind::Record:
    case Kind::Tuple: return record_schema(type, name);
    default: return R"("int")";
  }
}

void append_avro(std::string& out, const ValueType& type, const void* value) {
  switch (type.kind) {
    case Kind::Bool:
    case Kind::Float32:
    case Kind::Float64: out.append(static_cast<const char*>(value), width_of(type.kind)); break;
    case Kind::Decimal64:
    case Kind::Decimal128:
    case Kind::Date:
    case Kind::TimeOfDay:
    case Kind::Timestamp:
      throw PermanentFailure("a field of the type " + std::string(name_of(type.kind)) + " cannot be written in this format");
    case Kind::Int8: return append_long(out, load<std::int8_t>(value));
    case Kind::Int16: return append_long(out, load<std::int16_t>(value));
    case Kind::Int32: return append_long(out, load<std::int32_t>(value));
    case Kind::UInt8: return append_long(out, load<std::uint8_t>(value));
    case Kind::UInt16: return append_long(out, load<std::uint16_t>(value));
    case Kind::UInt32: return append_long(out, load<std::uint32_t>(value));
    case Kind::UInt64:
      if (load<std::int64_t>(value) < 0) throw PermanentFailure("Avro's long cannot hold " + std::to_string(load<std::uint64_t>(value)));
      [[fallthrough]];
    case Kind::Int64:
    case Kind::Time:
    case Kind::Duration: return append_long(out, load<std::int64_t>(value));
    case Kind::Text:
      if (!is_utf8(type.text(value))) throw PermanentFailure("Avro's strings are UTF-8, unlike " + quoted_excerpt(type.text(value)));
      append_long(out, std::ssize(type.text(value)));
      out += type.text(value);
      break;
    case Kind::Optional:
    case Kind::List:
    case Kind::Map: return append_elements(out, type, value);
    case Kind::Record:
    case Kind::Tuple:
      for (const ValuePart& part : type.parts) append_avro(out, *part.type, part.of(value));
  }
}

}  // namespace weir
