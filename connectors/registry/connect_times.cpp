#include <weir/registry/connect_times.hpp>

#include <algorithm>
#include <array>
#include <map>

#include <nlohmann/json.hpp>

#include <weir/connectors/field_names.hpp>
#include <weir/connectors/json_writing.hpp>

namespace weir {
namespace {

constexpr int kMostHops = 16;              // by references and branches, for one value; they may go round
constexpr int kMostSearchSteps = 100'000;  // for one schema: branches multiply

class ConnectTimeSearch {
 public:
  explicit ConnectTimeSearch(const RegisteredSchema& schema) {
    for (const ImportedSchema& imported : schema.imports) documents_[imported.name] = nlohmann::json::parse(imported.text, nullptr, false);
    documents_[""] = nlohmann::json::parse(schema.text, nullptr, false);
  }

  ConnectTimePlace whole(const ValueType& type) {
    ConnectTimePlace place;
    search({documents_.at(""), documents_.at("")}, type, place, 0);
    return place;
  }

 private:
  struct Part {
    const nlohmann::json& json;
    const nlohmann::json& document;  // whose root its references count from

    const nlohmann::json* find(const char* keyword) const { return json.contains(keyword) ? &json.at(keyword) : nullptr; }
    std::string text(const char* keyword) const {
      return find(keyword) != nullptr && find(keyword)->is_string() ? find(keyword)->get<std::string>() : "";
    }
  };

  void search(const Part& schema, const ValueType& type, ConnectTimePlace& place, int hops) {
    if (hops > kMostHops || ++steps_ > kMostSearchSteps) return;
    if (type.kind == Kind::Optional) return search(schema, *type.element, place, hops);
    if (const auto other = referred(schema)) search(*other, type, place, hops + 1);
    for (const char* keyword : {"oneOf", "anyOf", "allOf"}) {
      if (const auto* branches = schema.find(keyword)) {
        for (const nlohmann::json& branch : *branches) search({branch, schema.document}, type, place, hops + 1);
      }
    }
    const std::string title = schema.text("title");
    const TimeType* time = title.find('.') == std::string::npos ? nullptr : time_type_named(title);
    if (time != nullptr && (converts_to(ValueSort::Instant, type) || converts_to(ValueSort::Span, type))) {
      place.time = time;
      place.type = &type;
    }
    search_within(schema, type, place);
  }

  void search_within(const Part& schema, const ValueType& type, ConnectTimePlace& place) {
    const auto add = [&](const std::string& member, const nlohmann::json* part, const ValueType& held) {
      ConnectTimePlace inner{.member = member};
      if (part != nullptr) search({*part, schema.document}, held, inner, 0);
      if (inner.time != nullptr || !inner.inner.empty()) place.inner.push_back(std::move(inner));
    };
    if (type.kind == Kind::List) add("", schema.find("items"), *type.element);
    if (type.kind == Kind::Map) add("", schema.find("additionalProperties"), *type.element->parts[1].type);
    if (type.kind != Kind::Record || schema.find("properties") == nullptr) return;
    for (const auto& property : schema.find("properties")->items()) {
      if (const auto field = field_for(property.key(), type.parts)) add(property.key(), &property.value(), *type.parts[*field].type);
    }
  }

  std::optional<Part> referred(const Part& from) const {
    const std::string reference = from.text("$ref");
    const std::size_t hash = std::min(reference.find('#'), reference.size());
    const auto other = documents_.find(reference.substr(0, hash));
    if (reference.empty() || other == documents_.end()) return std::nullopt;
    const nlohmann::json& document = hash == 0 ? from.document : other->second;
    try {
      return Part{document.at(nlohmann::json::json_pointer(reference.substr(std::min(hash + 1, reference.size())))), document};
    } catch (const nlohmann::json::exception&) {
      return std::nullopt;  // a source does not validate, so a schema need not be whole
    }
  }

  std::map<std::string, nlohmann::json> documents_;  // by the name of their reference; the schema itself has none
  int steps_ = 0;
};

}  // namespace

ConnectTimes::ConnectTimes(const RegisteredSchema& schema, const ValueType& type) : whole_(ConnectTimeSearch(schema).whole(type)) {}

std::string_view ConnectTimes::spelled_out(std::string_view json) {
  if ((whole_.time == nullptr && whole_.inner.empty()) || document_.parse_leniently(json)) return json;
  rest_ = json;
  result_.clear();
  replace(whole_, 0);
  return result_.append(rest_);
}

void ConnectTimes::replace(const ConnectTimePlace& place, std::uint32_t node) {
  const JsonNode& value = document_.node(node);
  if (value.kind == JsonKind::Array || value.kind == JsonKind::Object) {
    for (std::uint32_t next = node + 1; next < value.next; next = document_.node(next).next) {
      const std::string_view name = value.kind == JsonKind::Object ? document_.text(next++) : "";
      const auto is_for_it = [&](const ConnectTimePlace& inner) { return inner.member.empty() || inner.member == name; };
      if (const auto inner = std::ranges::find_if(place.inner, is_for_it); inner != place.inner.end()) replace(*inner, next);
    }
  }
  const bool is_long = value.kind == JsonKind::Integer || (value.kind == JsonKind::UnsignedInteger && value.unsigned_integer <= INT64_MAX);
  if (place.time == nullptr || !is_long) return;
  alignas(Timestamp) std::array<std::byte, sizeof(Timestamp)> time{};  // the largest of them
  const std::int64_t number = value.kind == JsonKind::Integer ? value.integer : static_cast<std::int64_t>(value.unsigned_integer);
  if (!place.time->put(number, {place.type, time.data()}))
    throw Failure(std::string(place.time->name) + " does not fit " + std::string(name_of(place.type->kind)));
  const std::string_view digits = document_.source(node);
  const auto before = static_cast<std::size_t>(digits.data() - rest_.data());
  append_json(result_.append(rest_.substr(0, before)), *place.type, time.data(), TimeStyle::Iso);
  rest_.remove_prefix(before + digits.size());
}

}  // namespace weir
