#include <weir/consensus/voter_watch.hpp>

#include <algorithm>
#include <tuple>
#include <utility>

namespace weir {
namespace {

// In election timeouts. A write takes two syncs, and throttled cloud volumes need up to 2 s for each.
constexpr int kLeaderStallTimeouts = 5;
constexpr int kVoterStallTimeouts = 10;

}  // namespace

void VoterWatch::heard(std::uint64_t id, Duration sync_time, std::uint64_t now_ms) {
  const auto found = voters_.find(id);
  if (found == voters_.end()) return;
  found->second.heard_ms = now_ms;
  found->second.progress.sync_time = sync_time;
}

void VoterWatch::update(const RaftCore& core, std::uint64_t now_ms) {
  now_ms_ = now_ms;
  const auto before = std::exchange(voters_, {});
  if (!core.is_leader()) return;
  for (const Member& member : core.members()) {
    if (member.role != Role::Voter) continue;
    Watched& voter = voters_[member.id] =
        before.contains(member.id) ? before.at(member.id) : Watched{{{member.id, member.address}}, now_ms, now_ms};
    const std::uint64_t match = core.match_index(member.id);
    if (std::exchange(voter.progress.match_index, match) != match || match == core.log().last_index()) voter.advanced_ms = now_ms;
    voter.progress.silence = Duration(now_ms - voter.heard_ms);
    voter.progress.replicating = Duration(now_ms - std::min(voter.heard_ms, voter.advanced_ms)) < kVoterStallTimeouts * timeout_;
  }
  const std::uint64_t own = core.match_index(core.leader().value().id);
  if (std::exchange(leader_index_, own) != own || !ahead_of_leader()) leader_kept_up_ms_ = now_ms;
}

std::vector<VoterProgress> VoterWatch::progress() const {
  std::vector<VoterProgress> all;
  all.reserve(voters_.size());
  for (const auto& [id, voter] : voters_) all.push_back(voter.progress);
  return all;
}

std::optional<std::uint64_t> VoterWatch::ahead_of_leader() const {
  const VoterProgress* best = nullptr;
  for (const auto& [id, voter] : voters_) {
    const VoterProgress& one = voter.progress;
    if (one.match_index <= leader_index_ || one.silence >= timeout_) continue;
    // The address breaks ties, because ids are random and a simulation must be repeatable.
    if (best == nullptr || std::tie(one.match_index, one.voter.address) > std::tie(best->match_index, best->voter.address)) best = &one;
  }
  return best == nullptr ? std::nullopt : std::optional(best->voter.id);
}

bool VoterWatch::is_leader_stalled() const {
  return !voters_.empty() && Duration(now_ms_ - leader_kept_up_ms_) >= kLeaderStallTimeouts * timeout_;
}

}  // namespace weir
