// One node's part in deciding who is a member, and in the leases on which workers run (design/cluster.md). It combines the node's view of
// its peers (Membership) with the log's verdicts and, on the leader, with a LeaseGrantor and a NodeJudge.
//
// A pure state machine. After each call, carry out take_effects(), and then pass take_events() and the view's members to the coordinator.
// Times are readings of the monotonic clock. The transport delivers messages in order, and reports a lost connection if it drops any.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include <weir/coordination/known_leader.hpp>
#include <weir/coordination/leader_reach.hpp>
#include <weir/coordination/member_messages.hpp>
#include <weir/coordination/node_judge.hpp>

namespace weir {
namespace membership {

/// To those of the nodes that are connected.
struct Send {
  std::vector<ClusterNodeId> to;
  MemberMessage message;
};
/// Propose a ChangeEntries command with this change, if this node still leads in that term. Its outcome is not needed.
struct Propose {
  EntryChange change;
  std::uint64_t term = 0;
};
/// Workers may run until then; absent: without a limit. A node begins without a lease.
struct Lease {
  std::optional<ProcessingTime> until;
};
/// This incarnation has ended: kill all workers. The node continues as a new one.
struct Rejoin {};
/// Transfer the leadership to this voter, which reaches more nodes.
struct HandOver {
  NodeAnnouncement successor;
};

}  // namespace membership

using MemberEffect = std::variant<membership::Send, membership::Propose, membership::Lease, membership::Rejoin, membership::HandOver>;

class MemberProtocol {
 public:
  static constexpr std::int64_t kTicksPerHeartbeat = 4;

  MemberProtocol(NodeAnnouncement self, MembershipOptions options, ProcessingTime now);

  // ---- peers ----

  /// What to announce on a new connection to that address.
  NodeAnnouncement hello_for(const std::string& address) const;
  /// Returns the answer if the node may not join. Otherwise it is connected, and must have this node's hello before the effects.
  std::optional<membership::Refusal> on_hello(const NodeAnnouncement& node, ProcessingTime now);
  /// `from` is 0 if the sender has not said hello.
  void on_refusal(ClusterNodeId from, const membership::Refusal& refusal, ProcessingTime now);
  void on_beat(ClusterNodeId from, const membership::Beat& beat, ProcessingTime now);
  void on_goodbye(ClusterNodeId from, const membership::Goodbye& goodbye, ProcessingTime now);
  void on_lease(ClusterNodeId from, const LeaseMessage& message, ProcessingTime now);
  void on_connection_lost(ClusterNodeId peer, ProcessingTime now);
  void on_call_failed(const std::string& address, CallFailure failure) { view_.call_failed(address, failure); }

  // ---- the log ----

  /// What this node's own log reports; see KnownLeader::log_says.
  void on_leader(const std::string& address, std::uint64_t term, KnownLeader::Standing standing, ProcessingTime now);
  /// The voters according to this node's own log.
  void on_voters(std::set<std::uint64_t> voters, ProcessingTime now);
  void on_admitted(std::map<ClusterNodeId, ClusterNode> nodes) { admitted_ = std::move(nodes); }
  /// Committed entries. Those that are not newer than the last ones are ignored.
  void on_entries(const StoredEntries& entries, ProcessingTime now);
  /// This node leads in that term, and the four calls above have reported all that earlier leaders committed.
  void lead(std::uint64_t term, ProcessingTime now);

  // ---- this node ----

  /// Call it kTicksPerHeartbeat times per heartbeat.
  void tick(ProcessingTime now);
  void drain();
  /// Says goodbye. The workers must have been killed.
  void leave();

  std::vector<MemberEffect> take_effects() { return std::exchange(effects_, {}); }
  /// Absent if the members have not changed, and empty if only their lists of unheard peers have. Disconnect a dead node that is no member.
  std::optional<std::vector<MembershipEvent>> take_events();

  const Membership& view() const { return view_; }
  const KnownLeader& leader() const { return leader_; }
  /// Whether that node is the leader, as far as this node knows.
  bool leads(ClusterNodeId node) const;
  /// This node's incarnation, as that peer knows it.
  std::uint64_t incarnation_for(ClusterNodeId peer) const;

 private:
  /// Outlasts the leadership until a successor is known, so that leases are renewed during a slow election.
  struct Term {
    std::uint64_t number = 0;
    LeaseGrantor leases = {};
    NodeJudge judge = {};
    LeaderReach reach = {};
  };

  const NodeAnnouncement& self() const { return view_.self(); }
  void send(ClusterNodeId to, MemberMessage message);
  membership::Beat beat_for(ClusterNodeId peer) const;
  void send_beat();
  void rejoin(std::uint64_t over, ProcessingTime now);
  void follow_leader(ProcessingTime now);
  void judge(ProcessingTime now);
  void compare_reach(const NodeAnnouncement& peer, const membership::Beat& beat, ProcessingTime now);

  void request_lease(ProcessingTime now);
  void check_quorum(ProcessingTime now);
  void on_check(ClusterNodeId from, const LeaseMessage& check);
  void confirm(std::uint64_t term, std::uint64_t voter, ProcessingTime asked, ProcessingTime now);
  std::optional<Duration> grant(const NodeAnnouncement& to, ProcessingTime now);
  void extend_lease(ProcessingTime until);
  void set_lease(std::optional<ProcessingTime> until);

  // The adapter for peers of protocol 5, in legacy_members.cpp.
  void on_legacy_beat(const NodeAnnouncement& from, const membership::Beat& beat, ProcessingTime now);
  void on_legacy_refusal(ClusterNodeId from, std::uint64_t over, ProcessingTime now);
  std::map<ClusterNodeId, std::uint64_t> aliases_;  // the incarnation that is announced to such a peer, if it is not the real one

  Membership view_;
  KnownLeader leader_;
  std::set<std::uint64_t> voters_;
  std::map<ClusterNodeId, ClusterNode> admitted_;
  NodeVerdicts verdicts_;
  std::uint64_t revision_ = 0;        // of the entries that had these verdicts
  std::uint64_t log_term_ = 0;        // which the log has stored
  std::uint64_t confirmed_term_ = 0;  // the newest that this node has confirmed
  std::uint64_t followed_term_ = 0;   // of the leader that was last asked for a lease
  std::optional<Term> term_;
  std::optional<ProcessingTime> lease_;  // as membership::Lease has it
  ProcessingTime only_voter_at_;         // when this node was last known to be the only voter
  bool awaits_grant_ = true;
  bool beat_is_due_ = false;  // before its time, because this node hears other peers now
  bool draining_ = false;
  bool leaving_ = false;
  std::int64_t ticks_ = 0;
  std::vector<MemberEffect> effects_;
};

}  // namespace weir
