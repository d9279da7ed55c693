// The server applies a write through an alias to the alias's write index only. After a rollover, an update would add a second document,
// and a deletion would have no effect. The resolver addresses such actions to the indexes that have their documents. One thread.
#pragma once

#include <chrono>
#include <map>
#include <set>

#include <weir/elasticsearch/search_client.hpp>
#include <weir/elasticsearch/staged_actions.hpp>

namespace weir::elasticsearch {

class AliasResolver {
 public:
  /// Borrows the client. `sink` names the warnings.
  AliasResolver(SearchClient& client, std::string sink) : client_(client), sink_(std::move(sink)) {}

  /// Keeps the order of the actions, and the alias for a document that does not exist. The result is valid until the next call.
  std::vector<Action> resolve(const std::vector<Action>& actions);

 private:
  std::vector<std::string> indexes_of(const std::string& name);
  std::vector<std::string> existing_ids(const std::string& index, const std::set<std::string_view>& ids);
  void warn_once(const std::string& cause);

  SearchClient& client_;
  const std::string sink_;
  std::map<std::pair<std::string, std::string>, std::vector<std::string>> locations_;  // the indexes, by alias and document ID
  std::set<std::string, std::less<>> plain_names_;                                     // recently found not to be aliases
  std::chrono::steady_clock::time_point plain_names_expiry_;
  bool has_warned_ = false;
};

}  // namespace weir::elasticsearch
