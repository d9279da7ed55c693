#include <weir/coordination/votes.hpp>

#include <algorithm>
#include <iterator>

namespace weir {
namespace {

std::size_t count_staying(const std::set<VoterId>& voters, const std::set<VoterId>& staying) {
  const auto stays = [&](VoterId id) { return staying.contains(id); };
  return static_cast<std::size_t>(std::count_if(voters.begin(), voters.end(), stays));
}

/// Voters that may lose their votes, in the order in which they do, from the back. A vote of one that is gone is of no use for any
/// step, so it goes first.
std::vector<VoterId> replaceable(const Electorate& now) {
  std::vector<VoterId> voters;
  for (const VoterId id : now.voters) {
    if (now.lost.contains(id) && !now.staying.contains(id)) voters.push_back(id);
  }
  std::stable_partition(voters.begin(), voters.end(), [&](VoterId id) { return now.up.contains(id); });
  return voters;
}

std::vector<VoterId> without_vote(const Electorate& now) {
  std::vector<VoterId> nodes;
  std::set_difference(now.staying.begin(), now.staying.end(), now.voters.begin(), now.voters.end(), std::back_inserter(nodes));
  return nodes;
}

VoteChanges admit(const Electorate& now, std::size_t count) {
  ZoneSpread spread(now.zones);
  for (const VoterId id : now.voters) {
    if (now.staying.contains(id)) spread.add(id);
  }
  std::vector<VoterId> spare = without_vote(now);
  std::ranges::reverse(spare);
  VoteChanges changes;
  while (changes.admit.size() < count) changes.admit.push_back(spread.take_from(spare));
  return changes;
}

VoteChanges remove(const std::vector<VoterId>& replaceable) { return {{}, {replaceable.back()}}; }

}  // namespace

VoteChanges change_votes(const Electorate& now) {
  const std::vector<VoterId> spare = without_vote(now);
  const std::vector<VoterId> gone = replaceable(now);
  const std::size_t voters = now.voters.size();
  const std::size_t stay = count_staying(now.voters, now.staying);
  if (stay == 0 && spare.empty()) return {};
  if (voters % 2 == 0 && voters > 0) {  // half a change
    if (!gone.empty()) return remove(gone);
    if (!spare.empty() && voters < kMostVoters) return admit(now, 1);
  }
  if (!gone.empty() && !spare.empty()) return admit(now, 1);
  if (voters + 2 <= kMostVoters && spare.size() >= 2) return admit(now, 2);
  if (stay == 0) return admit(now, 1);  // who leads leaves, too, and needs a successor
  const bool too_few = 2 * stay <= voters;
  const bool are_a_pair = gone.size() >= 2;
  const bool would_do = 2 * stay > voters - gone.size();
  return (too_few || are_a_pair) && would_do ? remove(gone) : VoteChanges{};
}

VoteChanges spread_votes(const Electorate& now, VoterId leader) {
  if (now.voters.size() < 3 || !std::ranges::includes(now.staying, now.voters)) return {};
  const ZoneSpread spread(now.zones, now.voters);
  const VoterId crowded = std::ranges::max(now.voters, {}, [&](VoterId id) { return id == leader ? 0 : spread.in_zone_of(id); });
  if (spread.in_zone_of(crowded) < 2) return {};
  if (now.voters.size() % 2 == 0) return {{}, {crowded}};
  if (now.staying == now.voters) return {};
  // With a difference of one, the two zones would only exchange their counts.
  const VoteChanges step = admit(now, 1);
  return spread.in_zone_of(step.admit.front()) + 2 <= spread.in_zone_of(crowded) ? step : VoteChanges{};
}

bool can_decide(const std::set<VoterId>& voters, const std::set<VoterId>& staying) {
  return 2 * count_staying(voters, staying) > voters.size();
}

}  // namespace weir
