// Which peers one node can reach. This view serves for routing, and as evidence for the leader. Silence never ends an incarnation here:
// only a verdict in the log does (member_protocol.hpp), or the peer itself, by a goodbye or by joining as a newer incarnation.
//
//   unknown -> Up (join) <-> Suspect (connection lost, or silent for the timeout)
//               +------+---------+--> Dead: forgotten, except for its incarnation
//                      +------------> Left: said goodbye
//
// Not every silence is the others': a node that was itself stopped for a while finds that it has heard of nobody. Such a pause
// shows as a gap between two ticks, and then everyone gets a fresh timeout.
//
// A pure state machine: what happened comes in as a call, what follows from it goes out as events. Call tick() at least four
// times per timeout. Times are readings of a clock that does not step.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <algorithm>
#include <utility>
#include <variant>
#include <vector>

#include <weir/base/result.hpp>
#include <weir/base/time.hpp>
#include <weir/coordination/cluster_node.hpp>

namespace weir {

struct MembershipOptions {
  Duration timeout{5000};  // a node that says nothing for this long is suspect
  Duration grace{1000};    // before a node whose process has evidently exited is declared dead
};

/// How long a node's workers may run after it has asked for a lease. The last renewal may be two heartbeats old, which the timeout covers.
/// The rest is for an election.
inline Duration node_lease(const MembershipOptions& options) { return options.timeout + std::max(Duration(5000), options.timeout / 2); }

/// How long the leader waits for a lease to expire. The margin covers killing the workers, and clocks that run at different rates.
inline Duration with_lease_margin(Duration length) { return length + std::max(Duration(1000), length / 20); }

/// Refused: the host answered that no process listens at the port.
enum class CallFailure : std::uint8_t { Refused, Other };

/// How long a worker may act on the leader's word that its attempt is the current one, from when it asked: no node is taken for dead
/// within that time, whatever is lost. The last sign of life of one that falls silent may be two heartbeats old.
inline Duration lease(const MembershipOptions& options, Duration heartbeat) {
  return std::min(options.grace, std::max(options.timeout - 2 * heartbeat, options.timeout / 4));
}

namespace membership {

/// It has joined, or is heard again on a connection that lost no message.
struct NodeUp {
  NodeAnnouncement node;
  friend bool operator==(const NodeUp&, const NodeUp&) = default;
};
/// Its connection is lost or silent. It may be back soon.
struct NodeSuspect {
  ClusterNodeId id = 0;
  friend bool operator==(const NodeSuspect&, const NodeSuspect&) = default;
};
/// It was suspect, or took this node for dead, and is back: the same incarnation, so what it ran still runs. Messages to it and from
/// it may be lost.
struct NodeReturned {
  ClusterNodeId id = 0;
  friend bool operator==(const NodeReturned&, const NodeReturned&) = default;
};
/// It takes no new tasks, and leaves when it has none.
struct NodeDraining {
  ClusterNodeId id = 0;
  friend bool operator==(const NodeDraining&, const NodeDraining&) = default;
};
struct NodeDead {
  ClusterNodeId id = 0;
  std::uint64_t incarnation = 0;
  std::string why;  // for people: "node 'b' was silent for 5s"
  friend bool operator==(const NodeDead&, const NodeDead&) = default;
};
struct NodeLeft {
  ClusterNode node;
  std::uint64_t incarnation = 0;
  friend bool operator==(const NodeLeft&, const NodeLeft&) = default;
};

}  // namespace membership

using MembershipEvent = std::variant<membership::NodeUp, membership::NodeSuspect, membership::NodeReturned, membership::NodeDraining,
                                     membership::NodeDead, membership::NodeLeft>;

/// Another node that is not dead.
struct ClusterMember {
  enum class Status : std::uint8_t { Up, Suspect };
  enum class Intent : std::uint8_t { Stay, Leave };
  enum class Link : std::uint8_t {
    Open,
    TimedOut,  // lost after a silence
    Closed,    // lost while the peer was being heard, as when a process exits
    Refused,   // Closed, and its port refused the last call
  };
  NodeAnnouncement node;
  Status status = Status::Up;
  Intent intent = Intent::Stay;
  ProcessingTime heard;  // last, or when all got a fresh timeout
  ProcessingTime lost;   // while Suspect: since when
  std::vector<ClusterNodeId> unheard = {};  // the other members that it did not hear at its last heartbeat, sorted
  Link link = Link::Open;
};

class Membership {
 public:
  Membership(NodeAnnouncement self, MembershipOptions options, ProcessingTime now);

  /// A node says who it is, on a new connection: a new node, a newer incarnation of one (the one before is then dead), or one
  /// that was suspect. An Error tells it why it may not: another version of Weir, an incarnation that is over, this node's id.
  Result<void> join(const NodeAnnouncement& node, ProcessingTime now);
  /// An Error when that incarnation is not a member: it is over, or was never heard of.
  Result<void> heartbeat(ClusterNodeId id, std::uint64_t incarnation, ProcessingTime now);
  /// Calls for an incarnation that is not a member are ignored.
  void connection_lost(ClusterNodeId id, std::uint64_t incarnation, ProcessingTime now);
  void drain(ClusterNodeId id, std::uint64_t incarnation);
  void leave(ClusterNodeId id, std::uint64_t incarnation, ProcessingTime now);
  /// Records which nodes a member hears.
  void peer_hears(ClusterNodeId id, std::vector<ClusterNodeId> heard, ProcessingTime now);
  void call_failed(const std::string& address, CallFailure failure);
  /// A member has dropped messages although its connection is open.
  void messages_lost(ClusterNodeId id) { events_.emplace_back(membership::NodeReturned{id}); }
  /// Applies a verdict on this and all earlier incarnations. Returns true if it removes a member.
  bool declare_dead(ClusterNodeId id, std::uint64_t incarnation, const std::string& why);
  void tick(ProcessingTime now);

  /// This node was taken for dead and goes on as a newer incarnation. Whoever did that has dropped what it said meanwhile, and it
  /// does not know who did: to it all that are up have returned.
  void renew(std::uint64_t incarnation);

  /// What happened, in this order; each is told once.
  std::vector<MembershipEvent> take_events();
  /// Whether there are events, or a list of unheard peers has changed since they were last taken.
  bool has_changed() const { return !events_.empty() || unheard_changed_; }

  const NodeAnnouncement& self() const { return self_; }
  const MembershipOptions& options() const { return options_; }
  /// The others, Up or Suspect.
  const std::map<ClusterNodeId, ClusterMember>& members() const { return members_; }
  /// Null when it is not a member.
  const ClusterMember* member(ClusterNodeId id) const;
  const ClusterMember* member_at(const std::string& address) const;
  bool is_heard_by_a_peer(ClusterNodeId id) const;
  /// True from a node's goodbye until there is a verdict on it, or a sign that it runs again.
  bool said_goodbye(ClusterNodeId id) const { return goodbyes_.contains(id); }
  /// The highest incarnation of a node that is or was a member, 0 for none: for it to join again it must have a higher one,
  /// unless that one is a member.
  std::uint64_t newest_incarnation(ClusterNodeId id) const;

 private:
  using Members = std::map<ClusterNodeId, ClusterMember>;

  Members::iterator find(ClusterNodeId id, std::uint64_t incarnation);
  Members::iterator bury(Members::iterator member, std::string why);
  void bury_at_address(const ClusterNode& node);
  void suspect(ClusterMember& member, ProcessingTime now);
  void back(ClusterMember& member, ProcessingTime now);
  /// Of a member, or an Error that says why it is over.
  Error over(ClusterNodeId id, const std::string& name, std::uint64_t incarnation) const;

  NodeAnnouncement self_;
  MembershipOptions options_;
  Members members_;
  std::map<ClusterNodeId, std::uint64_t> over_;  // the highest incarnation of each node that died or left
  std::vector<MembershipEvent> events_;
  std::map<ClusterNodeId, ProcessingTime> goodbyes_;
  bool unheard_changed_ = false;
  ProcessingTime ticked_;
};

}  // namespace weir
