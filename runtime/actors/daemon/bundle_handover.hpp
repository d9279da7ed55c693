// Keeps a draining node until each bundle that it has, and that a job needs, is also on a node that stays. The leader has bundles copied,
// but never learns when a copy is complete, so the draining node checks this itself. Plain; the node's actor drives it.
//
//   round := FetchBundle{kProbedOffset} -> BundlePiece, of each staying node        from the second round on also KeepBundle, to one
#pragma once

#include <functional>
#include <set>
#include <string>
#include <vector>

#include <weir/actors/bundle_fetches.hpp>
#include <weir/actors/remote_messages.hpp>

namespace weir {

class BundleHandover {
 public:
  using Send = std::function<void(ClusterNodeId, const message::Packet&)>;

  BundleHandover(ClusterNodeId self, Send send) : self_(self), send_(std::move(send)) {}

  /// This node must have all of the bundles.
  void begin(std::set<std::string> bundles, const std::vector<ClusterNodeId>& staying);
  /// Call it once a heartbeat.
  void ask(const std::vector<ClusterNodeId>& staying);
  /// Pass only the pieces of nodes that stay.
  void on_piece(const wire::BundlePiece& piece);
  bool is_done() const { return unconfirmed_.empty(); }

 private:
  ClusterNodeId self_;
  Send send_;
  std::set<std::string> unconfirmed_;
  std::size_t round_ = 0;
};

}  // namespace weir
