#include <weir/node/node_status.hpp>

#include <algorithm>

#include <weir/base/text.hpp>
#include <weir/node/job_view.hpp>
#include <weir/node/metrics_text.hpp>

namespace weir {
namespace {

const VoterProgress* progress_of_voter(const LogStatus& log, std::uint64_t voter) {
  const auto found = std::ranges::find_if(log.voters, [&](const VoterProgress& one) { return one.voter.id == voter; });
  return found == log.voters.end() ? nullptr : &*found;
}

api::RaftStatus raft_status_of(const LogStatus& log) {
  api::RaftStatus raft{log_state_name(log.state),
                       log.term,
                       log.last_index,
                       log.commit_index,
                       log.applied_index,
                       log.syncs,
                       log.total_sync_time.count(),
                       log.last_sync_time.count(),
                       log.pending_sync_age.count()};
  if (log.state == LogStatus::State::Failed) raft.failure = log.failure;
  return raft;
}

/// A node that is absent has not told its id in the log, so its vote is found by its address.
void add_absent_voters(LocalView& view) {
  for (const auto& [voter, address] : view.voters) {
    if (std::ranges::any_of(view.peers, [id = voter](const auto& peer) { return peer.second.voter == id; })) continue;
    LocalView::Peer& peer = view.peers.try_emplace(address, LocalView::Peer{address}).first->second;
    if (peer.voter == 0) peer.voter = voter;
  }
}

}  // namespace

api::NodeStatus node_status_of(const ClusterNode& self, LocalView view, ProcessingTime now) {
  const auto non_negative = [](Duration time) { return std::max<std::int64_t>(0, time.count()); };
  api::NodeStatus status{.id = text_of_node(self.id),
                         .name = self.name,
                         .leaderless_ms = (view.published - view.led).count(),
                         .age_ms = non_negative(now - view.published),
                         .raft = raft_status_of(view.log)};
  if (view.lease) status.lease_ms = non_negative(*view.lease - now);
  if (!view.leader.empty()) status.leader = view.leader == self.address ? self.name : view.leader;
  add_absent_voters(view);
  view.peers.erase(self.address);
  for (const auto& [address, peer] : view.peers) {
    if (address == view.leader) status.leader = peer.name;
    status.peers.push_back({peer.name, address, peer.connected, view.voters.contains(peer.voter)});
    if (const VoterProgress* progress = progress_of_voter(view.log, peer.voter)) {
      status.peers.back().replicating = progress->replicating;
      status.peers.back().match_index = progress->match_index;
    }
  }
  return status;
}

std::string node_status_metrics(const api::NodeStatus& status) {
  using enum MetricsText::Type;
  MetricsText text;
  const auto seconds = [](std::int64_t ms) { return static_cast<double>(ms) / 1e3; };
  const auto one = [&](std::string_view name, MetricsText::Type type, std::string_view help, auto value) {
    text.family(name, type, help);
    text.sample({{"node", status.id}, {"node_name", status.name}}, static_cast<double>(value));
  };
  const api::RaftStatus& raft = status.raft;
  one("weir_local_has_leader", Gauge, "Whether this node is, or is connected to, a leader.", status.leader.has_value());
  if (status.lease_ms) one("weir_local_lease_seconds", Gauge, "Remaining lease of this node's workers.", seconds(*status.lease_ms));
  one("weir_local_raft_failed", Gauge, "Whether this node cannot write its Raft log.", raft.failure.has_value());
  one("weir_local_raft_term", Gauge, "Current Raft term.", raft.term);
  one("weir_local_raft_last_index", Gauge, "Last entry of the Raft log.", raft.last_index);
  one("weir_local_raft_commit_index", Gauge, "Last entry that is known to be committed.", raft.commit_index);
  one("weir_local_raft_applied_index", Gauge, "Last entry that was applied.", raft.applied_index);
  one("weir_local_raft_syncs_total", Counter, "Synced writes of the Raft log.", raft.syncs);
  one("weir_local_raft_sync_seconds_total", Counter, "Time spent in synced writes.", seconds(raft.total_sync_ms));
  one("weir_local_raft_last_sync_seconds", Gauge, "Duration of the last synced write.", seconds(raft.last_sync_ms));
  one("weir_local_raft_pending_sync_seconds", Gauge, "Age of the synced write in progress.", seconds(raft.pending_sync_ms));
  const auto each = [&](std::string_view name, std::string_view help, auto member) {
    text.family(name, Gauge, help);
    for (const api::PeerStatus& peer : status.peers) {
      const std::optional<bool> value = peer.*member;
      if (value)
        text.sample({{"node", status.id}, {"node_name", status.name}, {"peer", peer.address}, {"peer_name", peer.name}}, *value ? 1 : 0);
    }
  };
  each("weir_local_peer_connected", "Whether this node has a connection to the peer.", &api::PeerStatus::connected);
  each("weir_local_peer_replicating", "Whether the voter stores this leader's entries.", &api::PeerStatus::replicating);
  return text.take();
}

std::optional<api::HealthInfo> voter_problem(const NodeAnnouncement& node, const LogStatus& log) {
  const VoterProgress* progress = progress_of_voter(log, node.voter);
  if (progress == nullptr || (progress->replicating && progress->sync_time < kSlowLogSync)) return std::nullopt;
  api::HealthInfo problem{.level = "warning", .sentence = "node '" + node.node.name + "' ", .node = node.node.name};
  if (progress->replicating) {
    problem.cause = "slow_voter";
    problem.sentence += "takes " + to_text(progress->sync_time) + " to sync the cluster's log";
    problem.advice = "Move its --data to a faster disk.";
  } else {
    problem.cause = "stalled_voter";
    problem.sentence += "has a vote, but does not replicate the cluster's log";
    problem.advice = "Check its disk and its log. Until it recovers, the cluster tolerates one failure less.";
  }
  return problem;
}

}  // namespace weir
