#include <weir/coordination/node_judge.hpp>

#include <algorithm>

#include <weir/base/text.hpp>

namespace weir {
namespace {

constexpr Duration kVerdictRetry{2000};  // longer than a commit usually takes

bool lease_has_expired(const NodeJudge::Evidence& evidence, ClusterNodeId node, Duration wait, ProcessingTime now) {
  const auto renewed = evidence.leases.last_renewal(node);
  return renewed && *renewed + wait <= now;
}

std::optional<std::string> why_member_is_dead(const NodeJudge::Evidence& evidence, const ClusterMember& member, ProcessingTime now) {
  if (member.status == ClusterMember::Status::Up) return std::nullopt;
  const ClusterNode& node = member.node.node;
  const MembershipOptions& options = evidence.view.options();
  const bool has_exited = member.link == ClusterMember::Link::Refused && !evidence.view.is_heard_by_a_peer(node.id);
  if (has_exited && now - member.lost >= options.grace)
    return "node '" + node.name + "' lost its connection and did not reconnect within " + to_text(options.grace);
  const Duration wait = with_lease_margin(member.node.lease_ms > 0 ? Duration(member.node.lease_ms) : node_lease(options));
  if (now - member.heard < wait || !lease_has_expired(evidence, node.id, wait, now)) return std::nullopt;
  return "node '" + node.name + "' was silent for " + to_text(wait);
}

std::optional<std::string> why_absent_node_is_dead(const NodeJudge::Evidence& evidence, const ClusterNode& node, ProcessingTime now) {
  if (evidence.view.said_goodbye(node.id)) return "node '" + node.name + "' left the cluster";
  const Duration wait = with_lease_margin(node_lease(evidence.view.options()));
  if (!lease_has_expired(evidence, node.id, wait, now)) return std::nullopt;
  return "node '" + node.name + "' was silent for " + to_text(wait);
}

}  // namespace

std::vector<EntryChange> NodeJudge::review(const Evidence& evidence, ProcessingTime now) {
  const Membership& view = evidence.view;
  const ClusterNodeId self = view.self().node.id;
  const auto version_of = [&](ClusterNodeId node) -> std::uint64_t {
    const auto found = evidence.verdicts.find(node);
    return found == evidence.verdicts.end() ? 0 : found->second.version;
  };
  const auto declare_dead = [&](ClusterNodeId node, const std::optional<std::string>& why) {
    if (why) pending_.try_emplace(node, Proposal{store_verdict(node, {view.newest_incarnation(node), *why, version_of(node)}), now});
  };
  std::erase_if(pending_, [&](const auto& entry) { return entry.second.change.expected != version_of(entry.first); });

  for (const auto& [id, member] : view.members()) declare_dead(id, why_member_is_dead(evidence, member, now));
  for (const auto& [id, node] : evidence.admitted) {
    const bool is_absent = id != self && view.member(id) == nullptr;
    if (is_absent && !evidence.verdicts.contains(id)) declare_dead(id, why_absent_node_is_dead(evidence, node, now));
  }
  for (const auto& [id, verdict] : evidence.verdicts) {
    const bool is_back = id == self || view.member(id) != nullptr;  // as a newer incarnation, since the verdict has been applied
    if (is_back || !evidence.admitted.contains(id)) pending_.try_emplace(id, Proposal{erase_verdict(id, verdict), now});
  }

  std::vector<EntryChange> changes;
  for (auto& [id, proposal] : pending_) {
    if (now < proposal.due) continue;
    proposal.due = now + kVerdictRetry;
    changes.push_back(proposal.change);
  }
  return changes;
}

}  // namespace weir
