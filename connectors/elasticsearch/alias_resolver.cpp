#include <weir/elasticsearch/alias_resolver.hpp>

#include <algorithm>
#include <array>
#include <utility>

#include <nlohmann/json.hpp>

#include <weir/base/operator_warning.hpp>
#include <weir/elasticsearch/responses.hpp>
#include <weir/encoding/json_strings.hpp>

namespace weir::elasticsearch {
namespace {

constexpr std::size_t kLookupBytes = 64 << 10;  // of IDs in one request, far below any limit of a server
constexpr Duration kPlainNameLifetime{10'000};  // saves a request for each commit; an index seldom turns into an alias

bool denies_lookup(std::string_view error_type) {
  constexpr auto kTypes = std::to_array<std::string_view>(
      {"security_exception", "index_closed_exception", "cluster_block_exception", "routing_missing_exception"});
  return std::ranges::count(kTypes, error_type) > 0;
}

}  // namespace

std::vector<Action> AliasResolver::resolve(const std::vector<Action>& actions) {
  if (const auto now = std::chrono::steady_clock::now(); now >= plain_names_expiry_) {
    plain_names_.clear();
    plain_names_expiry_ = now + kPlainNameLifetime;
  }
  std::map<std::string_view, std::set<std::string_view>> ids_by_name;
  for (const Action& action : actions) {
    if (action.operation != Operation::Create && !plain_names_.contains(action.index)) ids_by_name[action.index].insert(action.id);
  }
  locations_.clear();
  try {
    for (const auto& [name, ids] : ids_by_name) {
      for (const std::string& index : indexes_of(std::string(name))) {
        for (std::string& id : existing_ids(index, ids)) locations_[{std::string(name), std::move(id)}].push_back(index);
      }
    }
  } catch (const nlohmann::json::exception&) {
    throw PermanentFailure(client_.peer() + " did not describe an alias or its documents; check its address and path prefix");
  }
  if (locations_.empty()) return actions;
  std::vector<Action> resolved;
  for (const Action& action : actions) {
    const auto found = locations_.find({std::string(action.index), std::string(action.id)});
    if (found == locations_.end()) {
      resolved.push_back(action);
      continue;
    }
    for (const std::string& index : found->second) resolved.emplace_back(action).index = index;
  }
  return resolved;
}

/// Empty unless `name` is an alias that has several indexes, or may get them by a rollover before the actions are sent.
std::vector<std::string> AliasResolver::indexes_of(const std::string& name) {
  const StoreAnswer answer = client_.send("GET", "/" + percent_encoded(name) + "/_alias");
  if (!is_success(answer.status) && outcome_of(answer).is_transient()) client_.fail(answer, "the lookup of the alias '" + name + "'");
  if (answer.status == http::kForbidden) warn_once("the user may not check whether '" + name + "' is an alias");
  const auto found = is_success(answer.status) ? nlohmann::json::parse(answer.body) : nlohmann::json::object();
  std::vector<std::string> indexes;
  for (const auto& [index, entry] : found.items()) {
    if (!entry.contains("aliases") || !entry.at("aliases").contains(name)) continue;
    const nlohmann::json& alias = entry.at("aliases").at(name);
    if (found.size() == 1 && !alias.value("is_write_index", false)) return {};
    // A document with the same ID may be outside of such an alias, and belong to somebody else.
    if (alias.contains("filter") || alias.contains("index_routing")) {
      if (found.size() > 1) warn_once("the alias '" + name + "' has a filter or a routing value");
      return {};
    }
    indexes.push_back(index);
  }
  if (indexes.empty()) plain_names_.insert(name);
  return indexes;
}

/// Unlike a search, a multi-get also finds the documents that were written since the last refresh.
std::vector<std::string> AliasResolver::existing_ids(const std::string& index, const std::set<std::string_view>& ids) {
  const std::string request = "the lookup of documents in the index '" + index + "'";
  std::vector<std::string> existing;
  for (auto next = ids.begin(); next != ids.end();) {
    std::string body = R"({"ids":[)";
    for (; next != ids.end() && body.size() < kLookupBytes; body += ',') append_json_text(body, *next++);
    body.back() = ']';
    const StoreAnswer answer = client_.send("POST", "/" + percent_encoded(index) + "/_mget?_source=false", body + "}");
    if (answer.status == http::kForbidden) {
      warn_once(request + " is not allowed");
      break;
    }
    if (!is_success(answer.status)) client_.fail(answer, request);
    const auto response = nlohmann::json::parse(answer.body);
    for (const nlohmann::json& document : response.at("docs")) {
      if (document.value("found", false)) existing.push_back(document.at("_id").get<std::string>());
      if (!document.contains("error")) continue;
      const std::string type = document.at("error").value("type", "");
      const std::string problem = (request + " has failed with ").append(type);
      if (!denies_lookup(type)) throw Failure(client_.peer() + ": " + problem);
      warn_once(problem);
    }
  }
  return existing;
}

void AliasResolver::warn_once(const std::string& cause) {
  if (!std::exchange(has_warned_, true)) warn(sink_, cause + "; updates and deletions can miss documents in the older indexes of an alias");
}

}  // namespace weir::elasticsearch
