#include <weir/coordination/lease_grantor.hpp>

#include <algorithm>
#include <functional>
#include <vector>

namespace weir {

void LeaseGrantor::confirm(std::uint64_t voter, ProcessingTime asked, const std::set<std::uint64_t>& voters, ProcessingTime now) {
  confirmed_[voter] = asked;
  std::vector<ProcessingTime> times;
  for (const std::uint64_t one : voters) {
    if (const auto found = confirmed_.find(one); found != confirmed_.end()) times.push_back(found->second);
  }
  const std::size_t quorum = voters.size() / 2 + 1;
  if (times.size() < quorum) return;
  std::ranges::sort(times, std::greater());
  last_quorum_ = std::max(last_quorum_, std::optional(times[quorum - 1]));
  if (!first_quorum_) first_quorum_ = now;
}

std::optional<Duration> LeaseGrantor::grant(ClusterNodeId node, Duration wanted, ProcessingTime now) {
  if (!last_quorum_ || *last_quorum_ + wanted <= now) return std::nullopt;
  granted_[node] = now;
  return *last_quorum_ + wanted - now;
}

std::optional<ProcessingTime> LeaseGrantor::last_renewal(ClusterNodeId node) const {
  const auto found = granted_.find(node);
  return found == granted_.end() ? first_quorum_ : found->second;
}

}  // namespace weir
