#include <weir/consensus/voter_changes.hpp>

#include <algorithm>

namespace weir {
namespace {

Outcome refused(std::string why) { return {Fate::Refused, std::move(why)}; }

std::optional<Outcome> submit_members(RaftCore& core, const std::vector<Member>& members) {
  core.submit({{core.term(), EntryKind::Members, encode_configuration(members)}});
  return std::nullopt;
}

}  // namespace

VoterChanges::Answers VoterChanges::advance(RaftCore& core, Standing standing) {
  Answers answers;
  while (!changes_.empty()) {
    Change& change = changes_.front();
    std::optional<Outcome> outcome;
    if (change.begun_in != 0 && (change.begun_in != core.term() || standing != Standing::Leader)) {
      outcome = {Fate::Unknown, "the membership change was interrupted: this member lost the leadership"};
    } else if (standing == Standing::Follower) {
      outcome = refused("this member is not the leader");
    } else if (standing == Standing::Leader && !core.is_transferring() && !core.is_changing_members()) {
      outcome = change.wanted.kind == VoterChange::Kind::Add ? step_addition(core, change) : step_removal(core, change.wanted.voter.id);
      change.begun_in = core.term();
    }
    if (!outcome) break;
    answers.emplace_back(std::move(change.wanted.done), std::move(*outcome));
    changes_.pop_front();
  }
  return answers;
}

VoterChanges::Answers VoterChanges::abandon(const std::string& why) {
  Answers answers;
  for (Change& change : std::exchange(changes_, {}))
    answers.emplace_back(std::move(change.wanted.done), Outcome{change.begun_in != 0 ? Fate::Unknown : Fate::Refused, why});
  return answers;
}

std::optional<Outcome> VoterChanges::step_addition(RaftCore& core, Change& change) {
  const Voter& voter = change.wanted.voter;
  const std::string name = "member " + std::to_string(voter.id);
  std::vector<Member> all = core.members();
  if (const auto known = std::ranges::find(all, voter.id, &Member::id); known != all.end()) {
    if (known->address != voter.address)
      return refused(name + " has address " + known->address + ", not " + voter.address + ": remove it first");
    if (known->role == Role::Voter) return Outcome();
    if (core.has_caught_up(voter.id)) {
      known->role = Role::Voter;
      return submit_members(core, all);
    }
    if (std::exchange(change.catching_up, true)) return step_removal(core, voter.id);
    core.catch_up(voter.id);
    return std::nullopt;
  }
  if (change.catching_up)
    return refused(name + " at " + voter.address +
                   " did not catch up with the log in time: check that it is running and reachable, then add it again");
  if (voter.id == 0 || voter.address.empty() || voter.address.size() > kLongestAddress || voter.address.find('\0') != std::string::npos)
    return refused("a voter needs a nonzero id and an address of 1 to 512 bytes");
  if (const auto same = std::ranges::find(all, voter.address, &Member::address); same != all.end()) {
    if (same->role == Role::Voter)
      return refused(voter.address + " is the address of voter " + std::to_string(same->id) + ": remove it first");
    return step_removal(core, same->id);  // it was never promoted, and has been replaced
  }
  if (all.size() >= kMostMembers) return refused("the cluster has " + std::to_string(all.size()) + " members already");
  all.push_back({voter.id, voter.address, Role::Spare});
  return submit_members(core, all);
}

std::optional<Outcome> VoterChanges::step_removal(RaftCore& core, std::uint64_t id) {
  std::vector<Member> all = core.members();
  const auto known = std::ranges::find(all, id, &Member::id);
  if (known == all.end()) return Outcome();
  if (known->role == Role::Voter && std::ranges::count(all, Role::Voter, &Member::role) == 1)
    return refused("the last voter cannot be removed: add another one first");
  if (id == core.leader().value().id) return refused("the leader cannot remove itself: have it step down, then ask the next one");
  all.erase(known);
  return submit_members(core, all);
}

}  // namespace weir
