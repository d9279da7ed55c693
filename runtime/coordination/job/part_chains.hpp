// The parts that a restore needs of each operator's task, oldest first, from one complete checkpoint to the next. A value.
//
// A table in memory begins its chain anew with each full snapshot. A table on disk says by marks what stays (cold_snapshots.hpp). Its chain
// outlives the attempt: after a restart or a rescale each task inherits the parts that cover its key groups.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <weir/graph/job_shape.hpp>
#include <weir/state/manifest.hpp>

namespace weir {

/// What a task stored for a checkpoint, by operator.
struct StoredParts {
  SnapshotMode mode = SnapshotMode::Full;
  std::map<NodeId, std::vector<PartReference>> parts;
};

/// Whether a table was on disk when the checkpoint was taken.
bool has_tables_on_disk(const Manifest& manifest);
/// Of its chunks. One that several tasks have inherited counts once.
std::uint64_t stored_bytes(const Manifest& manifest);
/// Whether writing all of it again may take more than a moment.
bool is_large(const Manifest& manifest);

class PartChains {
 public:
  PartChains() = default;
  /// Of the checkpoint that an attempt was restored from.
  explicit PartChains(const Manifest& inherited);

  /// Successors that follow the checkpoints need them to build on each other.
  enum class Swept : std::uint8_t { Dropped, Kept };
  /// With what each task has stored for the next checkpoint.
  PartChains extended(const JobShape& shape, const std::map<std::uint32_t, StoredParts>& stored, Swept swept) const;

  /// Whether there are tables on disk, and they may build on these chains.
  bool is_base(const JobShape& shape) const;
  /// Of the tables in memory.
  struct Weight {
    std::uint64_t base_bytes = 0;  // that the deltas build on
    std::uint64_t delta_bytes = 0;
    std::uint64_t delta_parts = 0;
  };
  Weight weight() const;
  bool is_mostly_deltas() const { return weight().delta_bytes > weight().base_bytes; }
  /// Of all tasks, as a manifest has them.
  std::vector<PartReference> parts_of(NodeId node) const;

 private:
  struct Chain {
    std::vector<PartReference> parts;  // with the marks at which rounds begin
    std::set<std::string> on_disk;     // tables
  };
  using Owner = std::pair<NodeId, std::uint32_t>;  // operator and task

  std::vector<PartReference> kept(const Owner& owner, SnapshotMode mode, const std::vector<PartReference>& added) const;
  std::vector<PartReference> inherited(const std::string& operator_name, const std::vector<PartReference>& added) const;

  std::map<Owner, Chain> chains_;
  std::optional<Manifest> inherited_;  // then there are no chains yet
};

}  // namespace weir
