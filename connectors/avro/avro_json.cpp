#include <weir/avro/avro_json.hpp>

#include <algorithm>
#include <cmath>
#include <limits>

#include <weir/connectors/json_writing.hpp>
#include <weir/encoding/utf8.hpp>

namespace weir {
namespace {

using JsonAvroKind = AvroType::Kind;

/// Its functions throw Failure, and failed_node() then tells where.
class JsonToAvro {
 public:
  JsonToAvro(const AvroSchema& schema, const JsonDocument& json, std::string& out) : schema_(schema), json_(json), out_(out) {}

  std::uint32_t failed_node() const { return node_; }

  void append(const AvroType& type, std::uint32_t node, int depth = 0) {
    constexpr int kDeepestJson = 200;  // values within values; bounds the stack
    node_ = node;
    if (depth > kDeepestJson) throw Failure("the value is nested too deeply");
    if (!append_if_fits(type, node, depth + 1))
      throw Failure(quoted_excerpt(json_.source(node)) + " is not Avro's " + type.name +
                    (type.kind == JsonAvroKind::Union ? ", which is null or an object that names a branch" : ""));
  }

 private:
  bool append_if_fits(const AvroType& type, std::uint32_t node, int depth) {
    const JsonNode& value = json_.node(node);
    switch (type.kind) {
      case JsonAvroKind::Null: return value.kind == JsonKind::Null;
      case JsonAvroKind::Boolean:
        if (value.kind == JsonKind::Boolean) out_ += static_cast<char>(value.boolean);
        return value.kind == JsonKind::Boolean;
      case JsonAvroKind::Int:
      case JsonAvroKind::Long: return append_integer(value);
      case JsonAvroKind::Float:
      case JsonAvroKind::Double: return append_floating(type, node);
      case JsonAvroKind::Record: return value.kind == JsonKind::Object && append_fields(type, node, depth);
      case JsonAvroKind::Array: return value.kind == JsonKind::Array && append_items(type, node, depth);
      case JsonAvroKind::Map: return value.kind == JsonKind::Object && append_items(type, node, depth);
      case JsonAvroKind::Union: return append_branch(type, node, depth);
      default: return value.kind == JsonKind::Text && append_avro_of_string(out_, type, json_.text(node));
    }
  }

  bool append_integer(const JsonNode& value) {
    const bool fits = value.kind == JsonKind::Integer || (value.kind == JsonKind::UnsignedInteger && value.unsigned_integer <= INT64_MAX);
    if (fits) append_avro_long(out_, value.kind == JsonKind::Integer ? value.integer : static_cast<std::int64_t>(value.unsigned_integer));
    return fits;
  }

  bool append_floating(const AvroType& type, std::uint32_t node) {
    constexpr double kInfinity = std::numeric_limits<double>::infinity();
    const JsonNode& value = json_.node(node);
    const std::string_view word = value.kind == JsonKind::Text ? json_.text(node) : "";
    double number = std::numeric_limits<double>::quiet_NaN();
    if (value.kind == JsonKind::Real) number = value.real;
    else if (value.kind == JsonKind::Integer) number = static_cast<double>(value.integer);
    else if (value.kind == JsonKind::UnsignedInteger) number = static_cast<double>(value.unsigned_integer);
    else if (word == "Infinity" || word == "-Infinity") number = word.front() == '-' ? -kInfinity : kInfinity;
    else if (word != "NaN") return false;
    if (type.kind == JsonAvroKind::Double) append_avro_real(out_, number);
    else append_avro_real(out_, float_of(value_type<double>(), &number));
    return true;
  }

  bool append_fields(const AvroType& type, std::uint32_t object, int depth) {
    const std::uint32_t end = json_.node(object).next;
    for (std::size_t i = 0; i < type.parts.size(); ++i) {
      std::uint32_t member = object + 1;
      while (member < end && json_.text(member) != type.fields[i].name) member = json_.node(member + 1).next;
      node_ = object;
      if (member == end) throw Failure("the field " + quoted_excerpt(type.fields[i].name) + " is missing");
      append(schema_[type.parts[i]], member + 1, depth);
    }
    return true;
  }

  /// Writes each item as a block of its own, which saves counting them.
  bool append_items(const AvroType& type, std::uint32_t container, int depth) {
    for (std::uint32_t item = container + 1; item < json_.node(container).next; item = json_.node(item).next) {
      append_avro_long(out_, 1);
      if (type.kind == JsonAvroKind::Map) append_avro_bytes(out_, json_.text(item++));
      append(schema_[type.parts[0]], item, depth);
    }
    append_avro_long(out_, 0);
    return true;
  }

  bool append_branch(const AvroType& type, std::uint32_t node, int depth) {
    const JsonNode& value = json_.node(node);
    const bool is_null = value.kind == JsonKind::Null;
    if (!is_null && (value.kind != JsonKind::Object || value.next == node + 1 || json_.node(node + 2).next != value.next)) return false;
    const std::string_view name = is_null ? "null" : json_.text(node + 1);
    const auto branch = std::ranges::find_if(type.parts, [&](std::size_t part) { return schema_[part].name == name; });
    if (branch == type.parts.end()) return false;
    append_avro_long(out_, branch - type.parts.begin());
    append(schema_[*branch], is_null ? node : node + 2, depth);
    return true;
  }

  const AvroSchema& schema_;
  const JsonDocument& json_;
  std::string& out_;
  std::uint32_t node_ = 0;
};

class AvroToJson {
 public:
  AvroToJson(const AvroSchema& schema, std::string_view bytes, std::string& out) : schema_(schema), input_{bytes}, out_(out) {}

  void append(const AvroType& type) {
    switch (type.kind) {
      case JsonAvroKind::Null: out_ += "null"; break;
      case JsonAvroKind::Boolean: out_ += input_.take(1).front() != 0 ? "true" : "false"; break;
      case JsonAvroKind::Int:
      case JsonAvroKind::Long: out_ += std::to_string(input_.integer()); break;
      case JsonAvroKind::Float: append_floating(load<float>(input_.take(sizeof(float)).data())); break;
      case JsonAvroKind::Double: append_floating(load<double>(input_.take(sizeof(double)).data())); break;
      case JsonAvroKind::String: append_json_text(out_, input_.bytes()); break;
      case JsonAvroKind::Bytes: append_bytes(input_.bytes()); break;
      case JsonAvroKind::Fixed: append_bytes(input_.take(type.size)); break;
      case JsonAvroKind::Enum: append_json_text(out_, type.symbols[input_.choice(type.symbols.size())]); break;
      case JsonAvroKind::Record: append_fields(type); break;
      case JsonAvroKind::Array:
      case JsonAvroKind::Map: append_items(type); break;
      case JsonAvroKind::Union: append_branch(schema_[type.parts[input_.choice(type.parts.size())]]);
    }
  }

 private:
  template <class Real>
  void append_floating(Real number) {
    if (std::isfinite(number)) append_real(out_, number);
    else out_ += std::isnan(number) ? R"("NaN")" : number > 0 ? R"("Infinity")" : R"("-Infinity")";
  }

  void append_bytes(std::string_view bytes) {
    std::string characters;
    for (const char c : bytes) append_utf8(characters, static_cast<unsigned char>(c));
    append_json_text(out_, characters);
  }

  void append_member(std::string_view name, const AvroType& type) {
    append_json_text(out_, name);
    out_ += ':';
    append(type);
  }

  void append_fields(const AvroType& type) {
    out_ += '{';
    for (std::size_t i = 0; i < type.parts.size(); ++i) {
      if (i > 0) out_ += ',';
      append_member(type.fields[i].name, schema_[type.parts[i]]);
    }
    out_ += '}';
  }

  void append_items(const AvroType& type) {
    const bool is_map = type.kind == JsonAvroKind::Map;
    const std::size_t begin = (out_ += is_map ? '{' : '[').size();
    while (std::int64_t count = input_.integer()) {
      for (; count > 0; --count) {
        if (out_.size() > begin) out_ += ',';
        if (is_map) append_member(input_.bytes(), schema_[type.parts[0]]);
        else append(schema_[type.parts[0]]);
      }
    }
    out_ += is_map ? '}' : ']';
  }

  void append_branch(const AvroType& branch) {
    if (branch.kind == JsonAvroKind::Null) return append(branch);
    out_ += '{';
    append_member(branch.name, branch);
    out_ += '}';
  }

  const AvroSchema& schema_;
  AvroInput input_;
  std::string& out_;
};

}  // namespace

std::optional<BodyFault> append_avro_of_json(std::string& out, const AvroSchema& schema, std::string_view json, JsonDocument& document) {
  if (auto fault = document.parse(json)) return BodyFault{fault->at, std::move(fault->reason)};
  JsonToAvro translation(schema, document, out);
  try {
    translation.append(schema.front(), 0);
    return std::nullopt;
  } catch (const Failure& failure) {
    return BodyFault{JsonDocument::position_of(json, translation.failed_node()), failure.what(), failure.details()};
  }
}

void append_json_of_avro(std::string& out, const AvroSchema& schema, std::string_view bytes) {
  AvroToJson(schema, bytes, out).append(schema.front());
}

}  // namespace weir
