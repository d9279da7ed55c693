// The state of a lake source, whose size depends neither on the number of files nor on the table's history.
//
// A source reads in steps: step 0 is the initial snapshot, and each further step is one commit. The files of a step are divided into parts,
// which have a fixed order. A hash assigns each part to one of kShards shards, and each task owns some shards. So one position for each
// shard describes all that was read, at any parallelism and under any filter. All types are values.
#pragma once

#include <weir/lake/read_options.hpp>
#include <weir/record/record.hpp>

namespace weir::lake {

/// What all tasks of a source must agree on. It is chosen when the job first starts.
struct ReadOrigin {
  std::string uuid = {};
  std::int64_t revision = 0;
  VersionId first = kNoVersion;  // the commits after it are read
  VersionId last = kNoVersion;   // of a bounded source
  bool has_snapshot = false;     // of `first`
  std::int64_t split_bytes = 0;
  std::string bounds = {};          // see bounds_of()
  bool is_confirmed = false;        // otherwise it is one task's proposal; see table_source.hpp
  std::int64_t first_sequence = 0;  // see TableScan::sequence_of()
};
WEIR_LAZY_RECORD(ReadOrigin, uuid, revision, first, last, has_snapshot, split_bytes, bounds, is_confirmed, first_sequence);

/// Identifies the versions that the options of a bounded source select. Empty for an unbounded source.
std::string bounds_of(const ReadOptions& options);
/// Refreshes the scan, and resolves the versions that the options select.
ReadOrigin choose_origin(TableScan& scan, const ReadOptions& options);

/// In a changelog, a commit that removes rows is one part: `path` identifies the columns, `part` is the size of the buffer, and `row`
/// counts the changes.
struct ReadPosition {
  static constexpr std::int64_t kAllRows = INT64_MAX;

  std::int64_t step = 0;
  std::int64_t sequence = INT64_MIN;  // these three identify a part of a file
  std::string path = {};
  std::int64_t part = 0;
  std::int64_t row = 0;            // the next one of the file
  VersionId base = kNoVersion;     // the version of the snapshot, or the one before the step's commit
  VersionId commit = kNoVersion;   // known once the step has begun
  std::int64_t base_sequence = 0;  // see TableScan::sequence_of()

  bool is_between_steps() const { return path.empty(); }
  friend auto operator<=>(const ReadPosition&, const ReadPosition&) = default;
};
WEIR_LAZY_RECORD(ReadPosition, step, sequence, path, part, row, base, commit, base_sequence);

struct ShardPositions {
  std::vector<std::uint32_t> shards;
  ReadPosition position;
};
WEIR_LAZY_RECORD(ShardPositions, shards, position);

/// The positions of one task's shards. They differ only after a rescale, until the task has caught up with the most advanced one.
class ReadProgress {
 public:
  static constexpr std::uint32_t kShards = 720;  // divisible by most small numbers of tasks; checkpoints depend on it

  ReadProgress() = default;
  /// `restored` has the shards of all tasks.
  ReadProgress(const std::vector<ShardPositions>& restored, std::uint32_t task, std::uint32_t tasks);

  bool has_shards() const { return !restored_.empty(); }
  /// All of the task's parts before this position have been read.
  const ReadPosition& position() const { return position_; }
  /// Ignores a position that is not ahead.
  void advance(const ReadPosition& position);
  /// Returns the first row to read of a part, or nothing if the part was read or belongs to another task.
  std::optional<std::int64_t> first_unread(const ReadPosition& part) const;
  /// Throws PermanentFailure if rows were read from another history than the one in which this commit, or none, follows position().base.
  void require_next_commit(std::optional<VersionId> commit) const;
  std::vector<ShardPositions> stored() const;

 private:
  std::map<std::uint32_t, ReadPosition> restored_;  // by shard
  ReadPosition position_;
};

}  // namespace weir::lake
