// Finds the stored state of shared sources through the tables that they read (graph/shared_source.hpp). Pure.
#pragma once

#include <set>

#include <weir/coordination/restore.hpp>

namespace weir {

class SharedSourceState {
 public:
  /// Throws Failure if a table has moved from one source to another.
  SharedSourceState(const JobGraph& graph, const StoredJob& stored);

  /// The name under which the checkpoint has a node's state. Empty if the node starts without state.
  const std::string& stored_name(NodeId node) const { return names_[node]; }
  /// Whether a stored operator was a shared source. Its state is dropped with the last of its tables.
  bool was_shared(const std::string& stored) const { return shared_.contains(stored); }

 private:
  std::vector<std::string> names_;
  std::set<std::string> shared_;
};

/// Like restore_tasks(), for a piece of a checkpoint (copy_rounds.hpp). `sources` is made from the round's first piece, which alone has
/// the lists in which tables name their source.
std::vector<RestoredTask> restore_piece(const Plan& plan, const StoredJob& piece, const SharedSourceState& sources);

}  // namespace weir
