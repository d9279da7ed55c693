#include <weir/actors/code_copies.hpp>

#include <weir/coordination/catalog_rules.hpp>

namespace weir {
namespace {

constexpr Duration kCodeFetchRetry{5000};     // after no connected node had the code
constexpr Duration kLongestCopyWait{30'000};  // longer than any caller waits

}  // namespace

const std::set<std::string>& CodeCopies::needed() {
  if (const EntriesPtr entries = entries_.get(); entries->revision != revision_) {
    revision_ = entries->revision;
    needed_ = code_in_catalog(*entries);
    next_fetch_ = {};
  }
  return needed_;
}

void CodeCopies::tick(ProcessingTime now) {
  if (const std::set<std::string>& ids = needed(); now >= next_fetch_) {
    next_fetch_ = now + kCodeFetchRetry;
    for (const std::string& id : ids) bundles_.fetch({id, [] {}});
  }
  for (Awaited& one : awaited_) {
    const wire::FetchBundle probe{one.call.bundle, BundleFetches::kProbedOffset};
    std::erase_if(one.lacking, [&](ClusterNodeId node) { return bundles_.ask(node, probe) == BundleFetches::Asked::No; });
    if (one.lacking.empty()) one.call.done();
  }
  awaited_.remove_if([&](const Awaited& one) { return one.lacking.empty() || now >= one.until; });
}

void CodeCopies::await(const BundleCall& call, std::vector<ClusterNodeId> nodes, ProcessingTime now) {
  awaited_.push_back({call, std::move(nodes), now + kLongestCopyWait});
  tick(now);
}

void CodeCopies::on_piece(ClusterNodeId node, const wire::BundlePiece& piece) {
  for (Awaited& one : awaited_) {
    if (piece.error.empty() && one.call.bundle == piece.sha256) std::erase(one.lacking, node);
  }
}

}  // namespace weir
