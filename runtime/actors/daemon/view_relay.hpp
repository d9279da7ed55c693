// Routes reads of materialized views (wire/view_messages.hpp) without involving the leader. It forwards requests of local clients to the
// nodes, and requests of nodes to the local workers.
//
// Part of the node's actor, whose thread it uses.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <vector>

#include <caf/event_based_actor.hpp>

#include <weir/actors/node_peers.hpp>
#include <weir/actors/node_workers.hpp>
#include <weir/actors/view_call.hpp>
#include <weir/coordination/membership.hpp>

namespace weir {

struct ViewRelayOptions {
  const NodePeers* peers = nullptr;  // these three must outlive the relay
  const Membership* membership = nullptr;
  NodeWorkers* workers = nullptr;
};

class ViewRelay {
 public:
  ViewRelay(caf::event_based_actor* node, ViewRelayOptions options) : node_(node), options_(options) {}
  ViewRelay(const ViewRelay&) = delete;
  ViewRelay& operator=(const ViewRelay&) = delete;

  void gather(const std::shared_ptr<ViewCall>& call);
  /// Completes the calls that have timed out, with the answers received so far.
  void tick(ProcessingTime now);

  void on_wanted(const message::Packet& packet);
  /// Handles answers from a local worker or another node.
  void on_read(const message::Packet& packet);

 private:
  struct Gathering {
    std::shared_ptr<ViewCall> call;
    ProcessingTime due;
    std::size_t awaited = 0;
    std::vector<wire::TaskViews> found = {};
  };

  ClusterNodeId id() const { return options_.membership->self().node.id; }
  void pass_back(wire::ViewAnswers read);

  caf::event_based_actor* node_;
  ViewRelayOptions options_;
  std::map<std::uint64_t, Gathering> under_way_;
  std::uint64_t last_request_ = 0;
};

}  // namespace weir
