// Connects a daemon to its peers and drives the real MemberProtocol, as actors/membership does.
#pragma once

#include <weir/consensus/log_observer.hpp>
#include <weir/coordination/member_protocol.hpp>

#include "world.hpp"

namespace weir::testing::cluster {

inline constexpr Duration kHeartbeat{1000};

class Members {
 public:
  explicit Members(Daemon& daemon);

  void tick();
  void call();
  void on_leadership(const Leadership& leadership);
  void on_admitted(const std::map<ClusterNodeId, ClusterNode>& nodes) { protocol_.on_admitted(nodes); }
  void on_entries(const StoredEntries& entries);
  void lead(const StoredEntries& entries, std::uint64_t term);

  const MemberProtocol& protocol() const { return protocol_; }
  std::vector<ClusterMember> list() const;
  std::uint64_t revision() const { return revision_; }
  /// Null unless the node has said hello on the present connection.
  Daemon* peer(ClusterNodeId node) const { return peers_[node].daemon; }
  void transmit(const Daemon& to, Action arrival);

 private:
  struct Peer {
    Daemon* daemon = nullptr;
    bool is_called = false;
    ProcessingTime next_call;  // if it has the lower id, and is therefore expected to call first
  };

  void on_called(ClusterNodeId node, std::optional<CallFailure> failure);
  void adopt(Connection& connection, Daemon& other);
  void introduce(Daemon& to);
  void tell(Daemon& to, const MemberMessage& message);
  void receive(Daemon& sender, const MemberMessage& message);
  /// Returns false if the sender is refused or has been answered.
  bool on_hello(Daemon& sender, const NodeAnnouncement& hello);
  void forget(ClusterNodeId node);
  void settle();
  void carry_out(const MemberEffect& effect);

  Daemon& daemon_;
  MemberProtocol protocol_;
  std::vector<Peer> peers_;                           // by node
  std::map<const Daemon*, Connection*> connections_;  // never iterated, because addresses vary from run to run
  ProcessingTime probe_until_;
  std::uint64_t revision_ = 0;
};

}  // namespace weir::testing::cluster
