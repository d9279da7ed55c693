#include <weir/coordination/part_search.hpp>

#include <algorithm>
#include <utility>

#include <weir/base/error_codes.hpp>
#include <weir/base/text.hpp>

namespace weir {
namespace {

constexpr Duration kPartSearchTimeout{5000};  // a later answer still counts
/// A restore can succeed although the search does not, by combining incomplete part lists or nodes and object storage.
constexpr Duration kPartSearchLifetime{300'000};

}  // namespace

PartSearch::PartSearch(const Manifest& manifest, std::set<ClusterNodeId> asked, ProcessingTime now)
    : checkpoint_(manifest.checkpoint), found_(chunks_of({&manifest, 1}).size()), asked_(std::move(asked)), began_(now) {}

void PartSearch::on_answer(ClusterNodeId node, const std::string& held) {
  if (held.size() != found_.size()) return;
  answered_.insert(node);
  for (std::size_t part = 0; part < held.size(); ++part) found_[part] = found_[part] || held[part] == '1';
}

bool PartSearch::is_over(const std::set<ClusterNodeId>& up, ProcessingTime now) const {
  return std::ranges::count(found_, false) == 0 || !std::ranges::includes(asked_, up) || now - began_ >= kPartSearchLifetime;
}

bool PartSearch::is_conclusive(ProcessingTime now) const {
  return std::ranges::includes(answered_, asked_) || now - began_ >= kPartSearchTimeout;
}

Error PartSearch::shortage(const ClusterState& state, const std::set<ClusterNodeId>& up_at_checkpoint) const {
  std::vector<std::string> names;
  std::vector<std::string> long_absent;
  for (const auto& [id, node] : state.nodes()) {
    if (!answered_.contains(id)) (up_at_checkpoint.contains(id) ? names : long_absent).push_back(node.name);
  }
  if (names.empty()) names = std::move(long_absent);
  std::ranges::sort(names);
  const std::string parts = "parts of checkpoint " + std::to_string(checkpoint_);
  const std::string last_resort = "If the data is lost, cancel the job and submit it again, from a savepoint if there is one.";
  if (names.empty()) {
    return Error{
        parts + " are on no node of the cluster",
        ErrorDetails{.code = error_codes::kPartsUnavailable, .hint = "Start the former nodes with their data directories. " + last_resort}};
  }
  const std::string advice = names.size() == 1 ? "Bring that node back with its data directory"
                                               : "Bring these nodes back with their data directories until the job continues";
  return Error{
      parts + " are unavailable without node '" + joined(names, "' or '") + "'",
      ErrorDetails{
          .code = error_codes::kPartsUnavailable, .subject = names.front(), .hint = advice + "; a new node does not help. " + last_resort}};
}

}  // namespace weir
