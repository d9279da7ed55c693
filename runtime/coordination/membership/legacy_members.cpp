// Adapts the membership protocol to peers of protocol 5 (Weir 0.21), which know no leases and declare their peers dead on their own.
#include <weir/coordination/member_protocol.hpp>

namespace weir {

/// A heartbeat stands in for a leader's grant and for a voter's confirmation. Its age is unknown, so it counts from its arrival.
void MemberProtocol::on_legacy_beat(const NodeAnnouncement& from, const membership::Beat& beat, ProcessingTime now) {
  if (leads(from.node.id)) extend_lease(now + Duration(self().lease_ms));
  else confirm(beat.term, from.voter, now, now);
}

/// The leader's opinion is a verdict. Any other peer only insists on a higher incarnation, so it alone is told one, and the workers run on.
/// A sender that has not said hello will call this node, and refuse it again.
void MemberProtocol::on_legacy_refusal(ClusterNodeId from, std::uint64_t over, ProcessingTime now) {
  const ClusterMember* peer = view_.member(from);
  if (peer == nullptr) return;
  if (leads(from)) return rejoin(over, now);
  aliases_[from] = over + 1;
  send(from, membership::Hello{hello_for(peer->node.node.address)});
  send(from, beat_for(from));
  view_.messages_lost(from);
}

std::uint64_t MemberProtocol::incarnation_for(ClusterNodeId peer) const {
  const auto alias = aliases_.find(peer);
  const ClusterMember* member = view_.member(peer);
  const bool applies = alias != aliases_.end() && member != nullptr && member->node.lease_ms == 0;
  return applies ? alias->second : self().incarnation;
}

}  // namespace weir
