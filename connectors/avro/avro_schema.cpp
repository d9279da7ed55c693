#include <weir/avro/avro_schema.hpp>

#include <algorithm>
#include <array>
#include <map>

#include <nlohmann/json.hpp>

namespace weir {
namespace {

using nlohmann::json;
using Kind = AvroType::Kind;

constexpr int kDeepest = 100;  // types within types; bounds the stack
constexpr std::array<std::string_view, 14> kKinds{"null",   "boolean", "int",  "long",  "float", "double", "bytes",
                                                  "string", "record",  "enum", "array", "map",   "fixed",  "union"};

void read_logical_type(const json& text, AvroType& type) {
  const std::string logical = text.value("logicalType", "");
  type.days = logical == "date";
  if (logical.ends_with("-micros")) type.per_ms = 1'000;
  if (logical.ends_with("-nanos")) type.per_ms = 1'000'000;
  if (logical == "decimal") type.scale = text.value("scale", 0);
}

class SchemaParser {
 public:
  /// The type's place. `space` is the namespace around it.
  std::size_t add(const json& text, std::string space, int depth) {
    if (depth > kDeepest) throw Failure("its types are nested too deeply");
    AvroType type;
    type.kind = Kind::Union;
    if (!text.is_array()) {
      const auto word = (text.is_object() ? text.at("type") : text).get<std::string>();
      const auto* last = kKinds.begin() + static_cast<int>(text.is_object() ? Kind::Union : Kind::Record);
      const auto* found = std::find(kKinds.begin(), last, word);
      if (found == last) return named(word, space);
      type.kind = static_cast<Kind>(found - kKinds.begin());
    }
    const std::size_t place = schema.size();
    schema.emplace_back();
    if (text.is_object()) read_logical_type(text, type);
    if (type.kind == Kind::Record || type.kind == Kind::Enum || type.kind == Kind::Fixed) {
      const std::string name = full_name(text.at("name").get<std::string>(), text.value("namespace", space));
      places_[name] = place;
      space = name.substr(0, name.rfind('.'));
    }
    add_parts(text, type, [&](const json& part) { type.parts.push_back(add(part, space, depth + 1)); });
    schema[place] = std::move(type);
    return place;
  }

  AvroSchema schema;

 private:
  template <class AddPart>
  static void add_parts(const json& text, AvroType& type, AddPart add_part) {
    switch (type.kind) {
      case Kind::Union: std::for_each(text.begin(), text.end(), add_part); break;
      case Kind::Array: add_part(text.at("items")); break;
      case Kind::Map: add_part(text.at("values")); break;
      case Kind::Enum: text.at("symbols").get_to(type.names); break;
      case Kind::Fixed: text.at("size").get_to(type.size); break;
      case Kind::Record:
        for (const json& field : text.at("fields")) {
          type.names.push_back(field.at("name").get<std::string>());
          add_part(field.at("type"));
        }
        break;
      default: break;
    }
  }

  static std::string full_name(const std::string& name, const std::string& space) {
    return name.find('.') == std::string::npos ? space + "." + name : name;
  }

  std::size_t named(const std::string& name, const std::string& space) const {
    for (const std::string& full : {full_name(name, space), full_name(name, "")}) {
      if (const auto found = places_.find(full); found != places_.end()) return found->second;
    }
    throw Failure("it uses a type that it does not define: " + json(name).dump());
  }

  std::map<std::string, std::size_t> places_;  // of named types
};

}  // namespace

std::string_view name_of(AvroType::Kind kind) { return kKinds.at(static_cast<std::size_t>(kind)); }

Result<AvroSchema> parse_avro_schema(std::string_view json) {
  const std::string unusable = "the schema cannot be read as Avro's: ";
  try {
    SchemaParser parser;
    parser.add(nlohmann::json::parse(json), "", 0);
    return std::move(parser.schema);
  } catch (const nlohmann::json::exception& malformed) {
    return Error{unusable + malformed.what()};
  } catch (const Failure& failure) {
    return Error{unusable + failure.what()};
  }
}

}  // namespace weir
