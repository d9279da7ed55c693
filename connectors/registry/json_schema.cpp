#include <weir/registry/json_schema.hpp>

#include <algorithm>

#include <nlohmann/json.hpp>

#include <weir/connectors/message_format.hpp>
#include <weir/registry/connect_times.hpp>
#include <weir/registry/field_matching.hpp>
#include <weir/registry/json_bodies.hpp>

namespace weir {
namespace {

class JsonBodyReader final : public BodyReader {
 public:
  JsonBodyReader(std::string title, std::span<const SchemaField> properties, const ValueType& type, const ReadingRules& rules,
                 const RegisteredSchema& schema)
      : title_(std::move(title)),
        match_(match_fields({}, type, rules.name_field)),
        choice_(title_.empty() ? nullptr : choice_for(title_, properties, type, rules.name_field)),
        members_(type),
        times_(schema, choice_ != nullptr ? *choice_->type : type) {
    if (match_.name != nullptr) members_.parts.erase(members_.parts.begin() + (match_.name - type.parts.data()));
    slot_ = choice_ != nullptr ? *choice_->type : slot_of(members_);
    parser_ = make_message_parser("", *slot_.element, {.time_unit = rules.time_unit});
  }

  std::optional<BodyFault> read(std::string_view body, void* value) override {
    try {
      body = times_.spelled_out(body);
    } catch (const Failure& misfit) {
      return BodyFault{0, misfit.what(), misfit.details()};
    }
    const auto error = parser_->parse(message_row(body, 1), slot_, choice_ != nullptr ? choice_->of(value) : value);
    if (error) return BodyFault{std::max<std::size_t>(error->column, 1) - 1, std::string(error->reason())};
    put_name(match_, title_, value);
    return std::nullopt;
  }

  std::string take_warning() override { return parser_->next_warning().reason; }

 private:
  const std::string title_;
  const FieldMatch match_;
  const ValuePart* const choice_;
  ValueType members_;  // the record without its name field
  ConnectTimes times_;
  ValueType slot_;
  std::unique_ptr<RowParser> parser_;
};

std::string json_string(std::string_view text) {
  std::string quoted;
  append_json_text(quoted, text);
  return quoted;
}

std::string json_keywords(const ValueType& type, std::string_view name_field);

std::string object_keywords(const ValueType& type, std::string_view name_field) {
  std::string properties;
  std::string required;
  for (const ValuePart* part : match_fields({}, type, name_field).unmatched) {
    properties += (properties.empty() ? "" : ",") + json_string(part->name) + ":{" + json_keywords(*part->type, name_field) + "}";
    if (!part->type->is_nullable()) required += (required.empty() ? "" : ",") + json_string(part->name);
  }
  return R"("type":"object","properties":{)" + properties + R"(},"required":[)" + required + R"(],"additionalProperties":false)";
}

/// The members of the type's schema, without the braces.
std::string json_keywords(const ValueType& type, std::string_view name_field) {
  std::string list;
  for (const EnumSymbol& symbol : type.symbols) list += (list.empty() ? "" : ",") + json_string(symbol.name);
  if (!list.empty()) return R"("type":"string","enum":[)" + list + "]";
  if (type.is_json) return "";
  switch (type.kind) {
    case Kind::Bool: return R"("type":"boolean")";
    case Kind::Float32:
    case Kind::Float64:
    case Kind::Decimal64:
    case Kind::Decimal128: return R"("type":"number")";
    case Kind::Text:
    case Kind::TimeOfDay: return R"("type":"string")";
    case Kind::Time:
    case Kind::Timestamp: return R"("type":"string","format":"date-time")";
    case Kind::Date: return R"("type":"string","format":"date")";
    case Kind::Optional:
      if (type.is_required) return json_keywords(*type.element, name_field);
      return R"("anyOf":[{"type":"null"},{)" + json_keywords(*type.element, name_field) + "}]";
    case Kind::Map:
      if (type.element->parts[0].type->kind == Kind::Text)
        return R"("type":"object","additionalProperties":{)" + json_keywords(*type.element->parts[1].type, name_field) + "}";
      [[fallthrough]];
    case Kind::List: return R"("type":"array","items":{)" + json_keywords(*type.element, name_field) + "}";
    case Kind::Record: return object_keywords(type, name_field);
    case Kind::Tuple:
      for (const ValuePart& part : type.parts) list += (list.empty() ? "{" : ",{") + json_keywords(*part.type, name_field) + "}";
      return R"("type":"array","items":[)" + list + "]";
    default: return R"("type":"integer")";
  }
}

}  // namespace

Result<std::unique_ptr<BodyReader>> json_body_reader(const RegisteredSchema& schema, const ValueType& type, const ReadingRules& rules) {
  const auto parsed = nlohmann::json::parse(schema.text, nullptr, false);
  if (!parsed.is_object() && !parsed.is_boolean()) return Error{"the schema cannot be read as JSON Schema"};
  const bool has_title = parsed.contains("title") && parsed.at("title").is_string();
  std::vector<SchemaField> properties;
  if (parsed.contains("properties")) {
    for (const auto& property : parsed.at("properties").items()) properties.push_back({property.key()});
  }
  return std::unique_ptr<BodyReader>(
      std::make_unique<JsonBodyReader>(has_title ? parsed.at("title").get<std::string>() : "", properties, type, rules, schema));
}

std::string json_schema_text(const ValueType& type, const SchemaOptions& options) {
  const std::string keywords = json_keywords(type, options.name_field);
  return R"({"$schema":"http://json-schema.org/draft-07/schema#","title":)" + json_string(options.name) + (keywords.empty() ? "" : ",") +
         keywords + "}";
}

SharedCodec json_schema(SchemaOptions options) {
  return registry_codec(std::move(options), {"JSON", "json_schema()", json_body_reader, json_schema_text, json_body_writer});
}

}  // namespace weir
