#include <weir/coordination/membership.hpp>

#include <algorithm>

#include <weir/coordination/protocol.hpp>

namespace weir {
namespace {

using Status = ClusterMember::Status;

std::string in_quotes(const std::string& name) { return "'" + name + "'"; }

}  // namespace

Membership::Membership(NodeAnnouncement self, MembershipOptions options, ProcessingTime now)
    : self_(std::move(self)), options_(options), ticked_(now) {}

Result<void> Membership::join(const NodeAnnouncement& node, ProcessingTime now) {
  const ClusterNodeId id = node.node.id;
  const std::string name = in_quotes(node.node.name);
  if (auto mix = check_releases(node, self_); !mix) return mix;
  if (id == 0) return Error{"node " + name + " has no id"};
  if (id == self_.node.id) {
    return Error{"node " + name + " at " + node.node.address + " has the id of node " + in_quotes(self_.node.name) + " at " +
                 self_.node.address + "; is its data directory a copy?"};
  }
  const auto found = members_.find(id);
  if (found != members_.end() && found->second.node.incarnation == node.incarnation) {
    found->second.node = node;
    back(found->second, now);
    return {};
  }
  if (node.incarnation <= newest_incarnation(id)) return over(id, node.node.name, node.incarnation);
  if (found != members_.end()) bury(found, "node " + name + " restarted");
  bury_at_address(node.node);
  goodbyes_.erase(id);
  members_.emplace(id, ClusterMember{node, Status::Up, ClusterMember::Intent::Stay, now, {}});
  events_.push_back(membership::NodeUp{node});
  return {};
}

Result<void> Membership::heartbeat(ClusterNodeId id, std::uint64_t incarnation, ProcessingTime now) {
  const auto found = find(id, incarnation);
  if (found == members_.end()) return over(id, "", incarnation);
  ClusterMember& member = found->second;
  member.heard = now;
  if (member.status == Status::Suspect && member.link == ClusterMember::Link::Open) {
    member.status = Status::Up;
    events_.emplace_back(membership::NodeUp{member.node});
  }
  return {};
}

void Membership::connection_lost(ClusterNodeId id, std::uint64_t incarnation, ProcessingTime now) {
  const auto found = find(id, incarnation);
  if (found == members_.end() || found->second.link != ClusterMember::Link::Open) return;
  ClusterMember& member = found->second;
  // Heartbeats are at most half a timeout apart, and the transport closes a silent connection after a whole timeout.
  const bool was_heard = member.status == Status::Up && now - member.heard < options_.timeout * 3 / 4;
  member.link = was_heard ? ClusterMember::Link::Closed : ClusterMember::Link::TimedOut;
  suspect(member, now);
}

void Membership::suspect(ClusterMember& member, ProcessingTime now) {
  if (std::exchange(member.status, Status::Suspect) == Status::Suspect) return;
  member.lost = now;
  events_.emplace_back(membership::NodeSuspect{member.node.node.id});
}

void Membership::call_failed(const std::string& address, CallFailure failure) {
  using enum ClusterMember::Link;
  for (auto& [id, member] : members_) {
    const bool was_closed = member.link == Closed || member.link == Refused;
    if (was_closed && member.node.node.address == address) member.link = failure == CallFailure::Refused ? Refused : Closed;
  }
}

void Membership::peer_hears(ClusterNodeId id, std::vector<ClusterNodeId> heard, ProcessingTime now) {
  const auto found = members_.find(id);
  if (found == members_.end()) return;
  std::ranges::sort(heard);
  std::vector<ClusterNodeId> unheard;
  for (const auto& [other, member] : members_) {
    if (other != id && !std::ranges::binary_search(heard, other)) unheard.push_back(other);
  }
  unheard_changed_ |= unheard != found->second.unheard;
  found->second.unheard = std::move(unheard);
  std::erase_if(goodbyes_,
                [&](const auto& left) { return now - left.second > options_.grace && std::ranges::binary_search(heard, left.first); });
}

bool Membership::is_heard_by_a_peer(ClusterNodeId id) const {
  return std::ranges::any_of(members_, [&](const auto& peer) {
    return peer.first != id && peer.second.status == Status::Up && !std::ranges::binary_search(peer.second.unheard, id);
  });
}

bool Membership::declare_dead(ClusterNodeId id, std::uint64_t incarnation, const std::string& why) {
  if (incarnation < newest_incarnation(id)) return false;
  const auto found = members_.find(id);
  const bool is_member = found != members_.end();
  if (is_member) bury(found, why);
  over_[id] = incarnation;
  goodbyes_.erase(id);
  return is_member;
}

void Membership::drain(ClusterNodeId id, std::uint64_t incarnation) {
  const auto found = find(id, incarnation);
  if (found == members_.end() || found->second.intent == ClusterMember::Intent::Leave) return;
  found->second.intent = ClusterMember::Intent::Leave;
  events_.push_back(membership::NodeDraining{id});
}

void Membership::leave(ClusterNodeId id, std::uint64_t incarnation, ProcessingTime now) {
  const auto found = find(id, incarnation);
  if (found == members_.end()) return;
  over_[id] = incarnation;
  goodbyes_[id] = now;
  events_.push_back(membership::NodeLeft{found->second.node.node, incarnation});
  members_.erase(found);
}

void Membership::renew(std::uint64_t incarnation) {
  self_.incarnation = incarnation;
  for (const auto& [id, member] : members_) {
    if (member.status == Status::Up) events_.push_back(membership::NodeReturned{id});
  }
}

void Membership::tick(ProcessingTime now) {
  const bool paused = now - ticked_ > options_.timeout / 2;
  ticked_ = now;
  for (auto& [id, member] : members_) {
    if (paused) member.heard = member.lost = now;
    if (now - member.heard >= options_.timeout) suspect(member, now);
  }
}

std::vector<MembershipEvent> Membership::take_events() {
  unheard_changed_ = false;
  return std::exchange(events_, {});
}

const ClusterMember* Membership::member_at(const std::string& address) const {
  const auto found = std::ranges::find_if(members_, [&](const auto& entry) { return entry.second.node.node.address == address; });
  return found == members_.end() ? nullptr : &found->second;
}

const ClusterMember* Membership::member(ClusterNodeId id) const {
  const auto found = members_.find(id);
  return found == members_.end() ? nullptr : &found->second;
}

std::uint64_t Membership::newest_incarnation(ClusterNodeId id) const {
  if (const ClusterMember* present = member(id)) return present->node.incarnation;
  const auto found = over_.find(id);
  return found == over_.end() ? 0 : found->second;
}

Membership::Members::iterator Membership::find(ClusterNodeId id, std::uint64_t incarnation) {
  const auto found = members_.find(id);
  return found != members_.end() && found->second.node.incarnation == incarnation ? found : members_.end();
}

Membership::Members::iterator Membership::bury(Members::iterator member, std::string why) {
  const std::uint64_t incarnation = member->second.node.incarnation;
  over_[member->first] = incarnation;
  events_.push_back(membership::NodeDead{member->first, incarnation, std::move(why)});
  return members_.erase(member);
}

/// Two nodes cannot have one address: the one that was there lost its data directory, and its id with it.
void Membership::bury_at_address(const ClusterNode& node) {
  const auto same = [&](const auto& entry) { return entry.second.node.node.address == node.address; };
  const auto found = std::find_if(members_.begin(), members_.end(), same);
  if (found != members_.end()) bury(found, "node " + in_quotes(node.name) + " has taken its address, " + node.address);
}

void Membership::back(ClusterMember& member, ProcessingTime now) {
  member.heard = now;
  member.link = ClusterMember::Link::Open;
  if (member.status == Status::Up) return;
  member.status = Status::Up;
  events_.push_back(membership::NodeReturned{member.node.node.id});
}

Error Membership::over(ClusterNodeId id, const std::string& name, std::uint64_t incarnation) const {
  const std::string who = name.empty() ? "node " + std::to_string(id) : "node " + in_quotes(name);
  const std::uint64_t newest = newest_incarnation(id);
  if (incarnation > newest) return Error{who + " has not joined as incarnation " + std::to_string(incarnation)};
  return Error{who + " is no longer a member as incarnation " + std::to_string(incarnation) + "; it must stop its tasks and rejoin as " +
               std::to_string(newest + 1)};
}

}  // namespace weir
