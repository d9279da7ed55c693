// Connects a node's MemberProtocol to the network, the log and the coordinator, and joins or creates the node's cluster.
// Part of the node's actor, whose thread it uses.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>

#include <weir/actors/node_actor.hpp>
#include <weir/actors/node_messages.hpp>
#include <weir/actors/node_peers.hpp>
#include <weir/actors/peer_book.hpp>
#include <weir/coordination/founders.hpp>
#include <weir/coordination/member_protocol.hpp>

namespace weir {

class NodeMembers {
 public:
  struct Callbacks {
    std::function<void()> connected;                  // a peer has a new connection
    std::function<void(ClusterNodeId)> disconnected;  // requests to that peer will not be answered
    std::function<void(std::optional<ProcessingTime>)> lease;
    std::function<void()> declared_dead;  // this node
  };

  /// The options outlive this.
  NodeMembers(caf::event_based_actor* node, const NodeActorOptions& options, Callbacks callbacks);

  void start() const;
  /// Returns false if the packet is not about membership.
  bool on_packet(const message::Packet& packet, const caf::strong_actor_ptr& sender);
  void on_connected(const message::Connected& connected);
  void on_down(const caf::node_id& process);
  void on_leads(const message::Leads& leads);
  void on_known_nodes(const std::vector<ClusterNode>& nodes);
  /// The node's copy of the stored entries may have changed.
  void on_entries();
  void on_leader_state(const message::LeaderState& state);
  void tick();
  /// Calls the known nodes that are not connected.
  void call();
  void drain() { protocol_.drain(); }
  void leave();
  /// Carries out what the calls above have decided. Call it after each message.
  void settle();

  const MemberProtocol& protocol() const { return protocol_; }
  const NodePeers& peers() const { return peers_; }
  /// Null if no member has that vote.
  const ClusterMember* member_with(std::uint64_t voter) const;
  bool is_leaving() const { return leaving_; }

 private:
  std::vector<std::string> seeds() const;
  void on_hello(const wire::NodeHello& hello, const caf::actor& other);
  std::optional<membership::Refusal> admit(const NodeAnnouncement& node);
  void on_refused(ClusterNodeId from, const wire::Refused& refused, const caf::actor& other);
  void on_heartbeat(ClusterNodeId from, const wire::Heartbeat& beat);
  void hear_log();
  void hear_voters();
  void begin_if_due();
  void belong_to(const std::string& cluster);
  void forget(ClusterNodeId node);
  void report(std::vector<MembershipEvent> events);

  void carry_out(const membership::Send& send) const;
  void carry_out(const membership::Propose& propose) const;
  void carry_out(const membership::Lease& lease) const { callbacks_.lease(lease.until); }
  void carry_out(const membership::Rejoin& rejoin) const;
  void carry_out(const membership::HandOver& hand_over) const;
  message::Packet to_packet(const MemberMessage& content) const;
  void tell(const caf::actor& other, const MemberMessage& content) const;
  void introduce(const caf::actor& other, const std::string& address) const;

  caf::event_based_actor* node_;
  const NodeActorOptions& options_;
  Callbacks callbacks_;
  std::string cluster_;  // empty until the node has joined or created one
  MemberProtocol protocol_;
  PeerBook book_;
  NodePeers peers_;
  Founders founders_;
  message::Leads log_says_{0, "", 0, false};
  bool leaving_ = false;
  ProcessingTime probe_until_;  // calls are repeated at every tick until then, to learn soon whether a lost peer has exited
  std::map<std::string, std::set<std::string>> silent_;  // addresses at which no node answers, with the errors that were logged
  std::string last_refusal_;
};

}  // namespace weir
