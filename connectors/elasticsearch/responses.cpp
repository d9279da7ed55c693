#include <weir/elasticsearch/responses.hpp>

#include <algorithm>

#include <nlohmann/json.hpp>

#include <weir/encoding/utf8.hpp>

namespace weir::elasticsearch {
namespace {

constexpr long kRequestTimeout = 408;
constexpr std::size_t kLongestReason = 500;  // bytes; the server quotes the offending value in full

std::string text_member(const nlohmann::json& object, const char* name) {
  const auto member = object.find(name);
  return member != object.end() && member->is_string() ? member->get<std::string>() : "";
}

std::string shortened_line(std::string text) {
  std::ranges::replace_if(text, [](unsigned char byte) { return byte < ' '; }, ' ');
  if (text.size() <= kLongestReason) return text;
  return std::string(truncated_utf8(text, kLongestReason)) + "...";
}

Outcome outcome_in(const nlohmann::json& result, long status) {
  const auto error = result.find("error");
  if (error == result.end()) return {status};
  if (error->is_string()) return {status, {}, shortened_line(text_member(result, "error"))};
  Outcome outcome{status, text_member(*error, "type"), shortened_line(text_member(*error, "reason"))};
  if (const auto cause = error->find("caused_by"); cause != error->end())
    outcome.reason += ": " + shortened_line(text_member(*cause, "reason"));
  return outcome;
}

}  // namespace

bool Outcome::is_transient() const {
  if (status == http::kTooManyRequests || status == kRequestTimeout || status >= http::kOurFault) return true;
  const bool has_too_many_shards = reason.starts_with("Validation Failed") && reason.find("shards open") != std::string::npos;
  return type == "cluster_block_exception" || type == "index_create_block_exception" || type == "index_closed_exception" ||
         has_too_many_shards;
}

std::string Outcome::field() const {
  constexpr std::string_view kBefore = "failed to parse field [";
  const std::size_t found = reason.find(kBefore);
  if (found == std::string::npos) return {};
  const std::size_t begin = found + kBefore.size();
  return reason.substr(begin, reason.find(']', begin) - begin);
}

std::string Outcome::text() const {
  return "HTTP " + std::to_string(status) + (type.empty() ? "" : ", " + type) + (reason.empty() ? "" : ": " + reason);
}

Outcome outcome_of(const StoreAnswer& answer) { return outcome_in(nlohmann::json::parse(answer.body, nullptr, false), answer.status); }

std::optional<std::vector<Outcome>> bulk_outcomes(const std::string& body, std::size_t actions) {
  if (body.starts_with(R"({"errors":false)")) return std::vector<Outcome>(actions, {200});
  const auto response = nlohmann::json::parse(body, nullptr, false);
  const auto items = response.find("items");
  if (items == response.end() || !items->is_array() || items->size() != actions) return std::nullopt;
  std::vector<Outcome> outcomes;
  for (const nlohmann::json& item : *items) {
    if (!item.is_object() || item.empty()) return std::nullopt;
    const nlohmann::json& result = item.front();
    const auto status = result.find("status");
    if (status == result.end() || !status->is_number_integer()) return std::nullopt;
    outcomes.push_back(outcome_in(result, status->get<long>()));
  }
  return outcomes;
}

}  // namespace weir::elasticsearch
