#include <weir/http_tables/openai_protocol.hpp>

#include <algorithm>
#include <cmath>
#include <sstream>

#include <weir/base/mapped.hpp>
#include <weir/base/parse_whole.hpp>
#include <weir/base/text.hpp>
#include <weir/connectors/number_text.hpp>
#include <weir/encoding/json_strings.hpp>
#include <weir/http/url.hpp>
#include <weir/http_tables/http_options.hpp>
#include <weir/rows/json_document.hpp>

namespace weir::openai {
namespace {

using Json = rows::JsonDocument::Value;
using JsonType = rows::JsonDocument::Kind;

std::string json_string(std::string_view text) {
  std::string json;
  append_json_text(json, text);
  return json;
}

/// These three accept null, and values of any type.
const Json* member_of(const Json* object, std::string_view name) {
  return object != nullptr && object->kind == JsonType::Object ? object->member(name) : nullptr;
}

std::vector<const Json*> elements_of(const Json* array) {
  std::vector<const Json*> elements;
  if (array == nullptr || array->kind != JsonType::Array) return elements;
  for (const Json* element = array->first_inside(); element != array->after(); element = element->after()) elements.push_back(element);
  return elements;
}

template <class Number>
std::optional<Number> number_in(const Json* value) {
  return value == nullptr ? std::nullopt : parse_whole<Number>(value->text);
}

Result<std::vector<Output>> read_choices(const Json* response) {
  Output output;
  for (const Json* choice : elements_of(member_of(response, "choices"))) {
    const Json* message = member_of(choice, "message");
    const Json* content = member_of(message, "content");
    if (message == nullptr || (content != nullptr && !content->is_scalar())) return Error{"a choice has no message with text content"};
    output.choices.emplace_back(content == nullptr || content->kind == JsonType::Null ? "" : content->text);
  }
  if (output.choices.empty()) return Error{"it has no choices"};
  return std::vector{std::move(output)};
}

Result<std::vector<Output>> read_embeddings(const Json* response, std::size_t inputs, std::optional<std::int64_t> dimension) {
  const std::vector<const Json*> items = elements_of(member_of(response, "data"));
  if (items.size() != inputs) return Error{"it has " + std::to_string(items.size()) + " embeddings instead of " + std::to_string(inputs)};
  std::vector<Output> outputs(inputs);
  for (std::size_t position = 0; position < inputs; ++position) {
    const std::size_t index = number_in<std::size_t>(member_of(items[position], "index")).value_or(position);
    if (index >= inputs || !outputs[index].embedding.empty()) return Error{"its embeddings have wrong indexes; set 'batch-size' = '1'"};
    std::vector<float>& embedding = outputs[index].embedding;
    for (const Json* element : elements_of(member_of(items[position], "embedding"))) {
      const std::optional<double> number = number_in<double>(element);
      if (!number) return Error{"an element of an embedding is not a number"};
      embedding.push_back(static_cast<float>(*number));
    }
    if (embedding.empty()) return Error{"an embedding is empty or not an array"};
    if (dimension && *dimension != std::ssize(embedding))
      return Error{"an embedding has " + std::to_string(embedding.size()) + " elements, but 'dimension' is " + std::to_string(*dimension)};
  }
  return outputs;
}

}  // namespace

Protocol::Protocol(const rows::TableOptions& options)
    : dimension_(options.integer("dimension")), head_(R"({"model":)" + json_string(options.required("model"))) {
  const std::string url = options.required("endpoint");
  rows::checked_option(options, "endpoint", [&] { http::url_origin(url); });
  std::string path = http::url_path(url);
  path.erase(path.find_last_not_of('/') + 1);
  embeds_ = path.ends_with("/embeddings");
  if (embeds_) {
    if (dimension_) add_parameter("dimensions", std::to_string(*dimension_));
    head_ += R"(,"encoding_format":"float","input":[)";
    return;
  }
  if (!path.ends_with("/chat/completions")) options.refuse("endpoint", "must end with /chat/completions or /embeddings");
  add_chat_parameters(options);
  head_ +=
      R"(,"messages":[{"role":"system","content":)" + json_string(options.required("system-prompt")) + R"(},{"role":"user","content":)";
}

void Protocol::add_chat_parameters(const rows::TableOptions& options) {
  for (const char* key : {"temperature", "top-p", "presence-penalty"}) {
    const std::optional<double> value = options.real(key);
    if (!value) continue;
    if (!std::isfinite(*value)) options.refuse(key, "must be a finite number");
    std::string number;
    detail::append_number(number, *value);
    add_parameter(key, number);
  }
  for (const char* key : {"max-tokens", "max-completion-tokens", "n", "seed"}) {
    if (const auto value = options.integer(key)) add_parameter(key, std::to_string(*value));
  }
  std::vector<std::string> stops;
  std::istringstream list(options.text("stop").value_or(""));
  for (std::string stop; std::getline(list, stop, ',');) stops.push_back(json_string(stop));
  if (!stops.empty()) add_parameter("stop", "[" + joined(stops, ",") + "]");
  if (options.has("response-format"))
    add_parameter("response-format", options.is("response-format", "text") ? R"({"type":"text"})" : R"({"type":"json_object"})");
}

void Protocol::add_parameter(std::string_view name, std::string_view json) {
  std::string key = json_string(name);
  std::ranges::replace(key, '-', '_');
  head_.append(",").append(key).append(":").append(json);
}

std::string Protocol::request(const std::vector<std::string_view>& inputs) const {
  return head_ + joined(mapped(inputs, json_string), ",") + (embeds_ ? "]}" : "}]}");
}

Result<Reply> Protocol::parse(std::string_view response, std::size_t inputs) const {
  rows::JsonDocument document;
  const Json* root = document.parse(response);
  if (root == nullptr) return Error{"it is not JSON"};
  auto outputs = embeds_ ? read_embeddings(root, inputs, dimension_) : read_choices(root);
  if (!outputs) return outputs.error();
  return Reply{std::move(*outputs), number_in<std::uint32_t>(member_of(member_of(root, "usage"), "total_tokens"))};
}

}  // namespace weir::openai
