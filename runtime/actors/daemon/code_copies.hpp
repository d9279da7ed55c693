// Keeps a copy of the code of all stored functions (graph/stored_code.hpp) on this node, and finds out when the other nodes have theirs.
// Each node fetches what its copy of the catalog names, so a node that joins later gets the code too. Part of the node's actor.
#pragma once

#include <list>
#include <set>
#include <string>

#include <weir/actors/entry_replica.hpp>
#include <weir/actors/node_bundles.hpp>

namespace weir {

class CodeCopies {
 public:
  /// Both arguments must outlive this object.
  CodeCopies(NodeBundles& bundles, const EntryReplica& entries) : bundles_(bundles), entries_(entries) {}

  /// Returns the hashes of the code that the catalog needs.
  const std::set<std::string>& needed();
  void tick(ProcessingTime now);
  /// Completes the call when each of these nodes has the bundle or is disconnected.
  void await(const BundleCall& call, std::vector<ClusterNodeId> nodes, ProcessingTime now);
  void on_piece(ClusterNodeId node, const wire::BundlePiece& piece);

 private:
  struct Awaited {
    BundleCall call;
    std::vector<ClusterNodeId> lacking;
    ProcessingTime until;
  };

  NodeBundles& bundles_;
  const EntryReplica& entries_;
  std::uint64_t revision_ = 0;  // of the entries that `needed_` was read from
  std::set<std::string> needed_;
  ProcessingTime next_fetch_ = {};
  std::list<Awaited> awaited_;
};

}  // namespace weir
