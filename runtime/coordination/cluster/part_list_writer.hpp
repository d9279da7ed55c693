// Replaces the parts that a task has stored by part lists (state/part_list.hpp), so that the leader handles a few references per table
// however large the table is. A worker has one writer for each task of an attempt. Pure.
//
// A run is a sequence of keyed parts of one table that are on the same nodes and leave the table's chain together (part_chains.hpp). A
// short run is reported part by part. For a longer one, each checkpoint that adds to it writes one list for the whole run, which replaces
// the earlier references. Every `fanout` parts are sealed in a list, every `fanout` such lists in another, and so on, so the size of the
// run's list is logarithmic in its length. A run ends with a full snapshot, with a sweep, when the replicas move, and when the leader says so.
#pragma once

#include <weir/coordination/cluster_node.hpp>
#include <weir/coordination/part_chains.hpp>
#include <weir/state/checkpoint_store.hpp>

namespace weir {

/// The leader's instructions for one checkpoint.
struct PartListTerms {
  std::uint64_t checkpoint = 0;
  std::vector<ClusterNodeId> keepers = {};  // the nodes that store its parts
  std::uint64_t extends = 0;                // the complete checkpoint whose runs may continue; 0 if none may
  std::uint32_t most_direct_parts = 1;      // a longer run is listed
};

class PartListWriter {
 public:
  static constexpr std::size_t kFanout = 64;  // a sealed list then takes about one page of the store

  explicit PartListWriter(std::size_t fanout = kFanout) : fanout_(fanout) {}

  struct Written {
    StoredParts stored;        // report this to the leader,
    std::vector<Chunk> lists;  // after these are durable on the keepers
  };
  Written write(const PartListTerms& terms, const StoredParts& stored);

 private:
  struct Run {
    std::vector<std::vector<PartReference>> levels;  // [0] holds the newest parts, [1] lists of older parts, [2] lists of such lists
    std::vector<PartReference> reported;             // what stands for the run in the leader's chain
  };
  struct OpenRuns {
    std::vector<ClusterNodeId> keepers;
    std::map<NodeId, std::map<std::string, Run>> runs;  // by operator and table
  };
  class Builder;

  std::size_t fanout_;
  std::map<std::uint64_t, OpenRuns> checkpoints_;  // the last one, which may be aborted, and the one that it extends
};

}  // namespace weir
