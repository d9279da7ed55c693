#include <weir/avro/avro_schema.hpp>

#include <algorithm>
#include <array>
#include <charconv>
#include <map>

#include <nlohmann/json.hpp>

namespace weir {
namespace {

using nlohmann::json;
using Base = AvroType::Kind;
using Meaning = AvroType::Meaning;

constexpr int kDeepestType = 100;                 // types within types; bounds the stack
constexpr int kMostDefaultSteps = 100'000;        // for all defaults of a schema: branches are tried one after the other
constexpr std::size_t kLargestDefault = 1 << 20;  // bytes; a default may hold others, which may hold others
constexpr std::array<std::string_view, 14> kKinds{"null",   "boolean", "int",  "long",  "float", "double", "bytes",
                                                  "string", "record",  "enum", "array", "map",   "fixed",  "union"};

/// Empty unless the member is a text.
std::string text_member(const json& object, const char* name) {
  return object.contains(name) && object.at(name).is_string() ? object.at(name).get<std::string>() : "";
}

/// Kafka Connect writes numbers as texts.
int number_member(const json& object, const char* name, int otherwise) {
  if (object.contains(name) && object.at(name).is_number_integer()) return object.at(name).get<int>();
  const std::string digits = text_member(object, name);
  std::from_chars(digits.data(), digits.data() + digits.size(), otherwise);
  return otherwise;
}

/// A logical type on a type that cannot have it is ignored, as the specification says.
void read_meaning(const json& text, AvroType& type) {
  const std::string logical = text_member(text, "logicalType");
  const std::string connect = text_member(text, "connect.name");
  if (type.kind == Base::Int || type.kind == Base::Long) {
    const std::size_t dash = logical.rfind('-');  // a writer's own type, such as duration-micros, names its unit as Avro's do
    const std::string by_unit = dash == std::string::npos ? "" : "timestamp" + logical.substr(dash);
    for (const std::string& name : {by_unit, connect, logical}) {
      if (const TimeType* time = time_type_named(name)) type.time = time;
    }
  } else if (type.kind == Base::Bytes || type.kind == Base::Fixed) {
    if (logical == "decimal") {
      type.meaning = Meaning::Decimal;
      type.digits = {number_member(text, "precision", kMaxPrecision), number_member(text, "scale", 0)};
    } else if (connect == "org.apache.kafka.connect.data.Decimal" && text.contains("connect.parameters")) {
      const json& given = text.at("connect.parameters");
      type.meaning = Meaning::Decimal;
      type.digits = {number_member(given, "connect.decimal.precision", kMaxPrecision), number_member(given, "scale", 0)};
    }
    if (logical == "big-decimal" && type.kind == Base::Bytes) type.meaning = Meaning::BigDecimal;
    if (logical == "uuid" && type.size == 16) type.meaning = Meaning::Uuid;
    if (logical == "duration" && type.size == 12) type.meaning = Meaning::Period;
  }
}

void set_short_form(AvroType& type) {
  type.names = type.symbols;
  for (const SchemaField& field : type.fields) type.names.push_back(field.name);
  if (type.meaning == Meaning::Decimal) type.scale = type.digits.scale;
  if (type.time == nullptr) return;
  type.days = type.time->sort == ValueSort::Day;
  type.per_ms = std::max<std::int64_t>(1, kNanosPerMs / type.time->unit_nanos);
}

/// Turns the JSON of a default into Avro's bytes. Its functions return false for one that is not of the type.
class DefaultEncoder {
 public:
  explicit DefaultEncoder(const AvroSchema& schema) : schema_(schema) {}

  bool append(std::string& out, const AvroType& type, const json& value, int depth) {
    if (depth > kDeepestType || ++steps_ > kMostDefaultSteps || out.size() > kLargestDefault) return false;
    if (type.kind == Base::Union) return append_branch(out, type, value, depth + 1);
    if (type.kind == Base::Record) return value.is_object() && append_fields(out, type, value, depth + 1);
    if (type.kind == Base::Array) return value.is_array() && append_items(out, type, value, depth + 1);
    if (type.kind == Base::Map) return value.is_object() && append_items(out, type, value, depth + 1);
    if (value.is_string()) return append_avro_of_string(out, type, value.get_ref<const std::string&>());
    if (type.kind == Base::Boolean && value.is_boolean()) out += static_cast<char>(value.get<bool>());
    else if ((type.kind == Base::Int || type.kind == Base::Long) && value.is_number_integer())
      append_avro_long(out, value.get<std::int64_t>());
    else if (type.kind == Base::Float && value.is_number()) append_avro_real(out, value.get<float>());
    else if (type.kind == Base::Double && value.is_number()) append_avro_real(out, value.get<double>());
    else return type.kind == Base::Null && value.is_null();
    return true;
  }

 private:
  bool append_branch(std::string& out, const AvroType& type, const json& value, int depth) {
    const std::size_t before = out.size();
    for (std::size_t i = 0; i < type.parts.size(); ++i) {
      append_avro_long(out, static_cast<std::int64_t>(i));
      if (append(out, schema_[type.parts[i]], value, depth)) return true;
      out.resize(before);
    }
    return false;
  }

  bool append_fields(std::string& out, const AvroType& type, const json& value, int depth) {
    for (std::size_t i = 0; i < type.parts.size(); ++i) {
      const auto given = value.find(type.fields[i].name);
      if (given == value.end() && type.defaults[i] && out.size() <= kLargestDefault) out += *type.defaults[i];
      else if (given == value.end() || !append(out, schema_[type.parts[i]], *given, depth)) return false;
    }
    return true;
  }

  bool append_items(std::string& out, const AvroType& type, const json& value, int depth) {
    if (!value.empty()) append_avro_long(out, static_cast<std::int64_t>(value.size()));
    for (auto item = value.begin(); item != value.end(); ++item) {
      if (type.kind == Base::Map) append_avro_bytes(out, item.key());
      if (!append(out, schema_[type.parts[0]], *item, depth)) return false;
    }
    append_avro_long(out, 0);
    return true;
  }

  const AvroSchema& schema_;
  int steps_ = 0;
};

class AvroSchemaParser {
 public:
  /// The last text is that of the whole value.
  AvroSchema parse(const std::vector<json>& texts) && {
    std::size_t whole = 0;
    schema_.emplace_back();
    for (const json& text : texts) whole = add(text, "", 0);
    DefaultEncoder encoder(schema_);
    for (const auto& [place, index, value] : defaults_) {
      std::string bytes;
      if (encoder.append(bytes, schema_[schema_[place].parts[index]], *value, 0)) schema_[place].defaults[index] = std::move(bytes);
    }
    schema_.front() = schema_[whole];
    return std::move(schema_);
  }

 private:
  struct Default {
    std::size_t place;
    std::size_t index;
    const json* value;
  };

  /// The type's place. `space` is the namespace around it.
  std::size_t add(const json& text, std::string space, int depth) {
    if (depth > kDeepestType) throw Failure("its types are nested too deeply");
    AvroType type;
    type.kind = Base::Union;
    if (!text.is_array()) {
      const auto word = (text.is_object() ? text.at("type") : text).get<std::string>();
      const auto* last = kKinds.begin() + static_cast<int>(text.is_object() ? Base::Union : Base::Record);
      const auto* found = std::find(kKinds.begin(), last, word);
      if (found == last) return named(word, space);
      type.kind = static_cast<Base>(found - kKinds.begin());
    }
    const std::size_t place = schema_.size();
    schema_.emplace_back();
    type.name = name_of(type.kind);
    if (type.kind == Base::Record || type.kind == Base::Enum || type.kind == Base::Fixed) {
      const bool has_space = text.contains("namespace") && !text.at("namespace").is_null();
      type.name = full_name(text.at("name").get<std::string>(), has_space ? text.at("namespace").get<std::string>() : space);
      places_[type.name] = place;
      space = type.name.find('.') == std::string::npos ? "" : type.name.substr(0, type.name.rfind('.'));
    }
    add_parts(text, place, type, [&](const json& part) { type.parts.push_back(add(part, space, depth + 1)); });
    if (text.is_object()) read_meaning(text, type);
    if (is_variable_decimal(type)) type.meaning = Meaning::VariableDecimal;
    set_short_form(type);
    schema_[place] = std::move(type);
    return place;
  }

  template <class AddPart>
  void add_parts(const json& text, std::size_t place, AvroType& type, AddPart add_part) {
    switch (type.kind) {
      case Base::Union: std::for_each(text.begin(), text.end(), add_part); break;
      case Base::Array: add_part(text.at("items")); break;
      case Base::Map: add_part(text.at("values")); break;
      case Base::Enum: text.at("symbols").get_to(type.symbols); break;
      case Base::Fixed: text.at("size").get_to(type.size); break;
      case Base::Record:
        for (const json& field : text.at("fields")) {
          add_part(field.at("type"));
          if (field.contains("default")) defaults_.push_back({place, type.fields.size(), &field.at("default")});
          type.fields.push_back({field.at("name").get<std::string>()});
          if (field.contains("aliases") && field.at("aliases").is_array()) field.at("aliases").get_to(type.fields.back().aliases);
        }
        type.defaults.resize(type.fields.size());
        break;
      default: break;
    }
  }

  bool is_variable_decimal(const AvroType& type) const {
    return type.name == "io.debezium.data.VariableScaleDecimal" && type.parts.size() == 2 && schema_[type.parts[0]].kind == Base::Int &&
           schema_[type.parts[1]].kind == Base::Bytes;
  }

  static std::string full_name(const std::string& name, const std::string& space) {
    if (name.starts_with('.')) return name.substr(1);
    return name.find('.') == std::string::npos && !space.empty() ? space + "." + name : name;
  }

  std::size_t named(const std::string& name, const std::string& space) const {
    for (const std::string& full : {full_name(name, space), name}) {
      if (const auto found = places_.find(full); found != places_.end()) return found->second;
    }
    throw Failure("it uses a type that it does not define: " + json(name).dump());
  }

  AvroSchema schema_;
  std::map<std::string, std::size_t> places_;  // of named types
  std::vector<Default> defaults_;              // of inner records first
};

}  // namespace

std::string_view name_of(AvroType::Kind kind) { return kKinds.at(static_cast<std::size_t>(kind)); }

bool append_avro_of_string(std::string& out, const AvroType& type, std::string_view text) {
  if (type.kind == Base::Enum) {
    const auto symbol = std::ranges::find(type.symbols, text);
    append_avro_long(out, symbol - type.symbols.begin());
    return symbol != type.symbols.end();
  }
  std::string bytes;  // each is given as the character of its number
  for (std::size_t at = 0; type.kind != Base::String && at < text.size(); ++at) {
    const auto lead = static_cast<unsigned char>(text[at]);
    if (lead > 0xc3) return false;
    bytes += lead < 0x80 ? text[at] : static_cast<char>(lead << 6 | (text[++at] & 0x3f));
  }
  if (type.kind == Base::Fixed) out += bytes;
  else append_avro_bytes(out, type.kind == Base::String ? text : std::string_view(bytes));
  return type.kind == Base::String || type.kind == Base::Bytes || (type.kind == Base::Fixed && std::ssize(bytes) == type.size);
}

void complete_from_short_form(AvroType& type) {
  if (type.kind == Base::Enum && type.symbols.empty()) type.symbols = type.names;
  for (std::size_t i = 0; type.kind == Base::Record && i < type.names.size(); ++i) {
    if (i == type.fields.size()) type.fields.push_back({type.names[i]});
    else if (type.fields[i].name != type.names[i]) type.fields[i].aliases.push_back(type.names[i]);
  }
  if (type.scale && type.meaning == Meaning::None) {
    type.meaning = Meaning::Decimal;
    type.digits = {kMaxPrecision, *type.scale};
  }
  if (type.time != nullptr) return;
  if (type.days) type.time = time_type_named("date");
  else if (type.per_ms == 1'000) type.time = time_type_named("timestamp-micros");
  else if (type.per_ms == 1'000'000) type.time = time_type_named("timestamp-nanos");
}

Result<AvroSchema> parse_avro_schema(std::string_view json, std::span<const ImportedSchema> imports) {
  const std::string unusable = "the schema cannot be read as Avro's: ";
  try {
    std::vector<nlohmann::json> texts;
    texts.reserve(imports.size() + 1);
    for (const ImportedSchema& imported : imports) texts.push_back(nlohmann::json::parse(imported.text));
    texts.push_back(nlohmann::json::parse(json));
    return AvroSchemaParser().parse(texts);
  } catch (const nlohmann::json::exception& malformed) {
    return Error{unusable + malformed.what()};
  } catch (const Failure& failure) {
    return Error{unusable + failure.what()};
  }
}

}  // namespace weir
