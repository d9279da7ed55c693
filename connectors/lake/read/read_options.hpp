// Which versions of a Delta or Iceberg table a source reads. A value.
#pragma once

#include <weir/lake/table_scan.hpp>

namespace weir::lake {

struct ReadOptions {
  enum class Start : std::uint8_t {
    Snapshot,     // all rows of `version`
    WithCommit,   // the rows that `version` has added
    AfterCommit,  // the rows of the commit after `version`
  };
  /// What to do at a commit that both removes and adds rows.
  enum class OnUpdate : std::uint8_t { Fail, Skip, ReadAddedFiles };

  VersionChoice version = {};
  bool is_tag = false;  // `version` refers to an Iceberg tag, which is read with the schema of its snapshot
  Start start = Start::Snapshot;
  /// If set, the source is unbounded, and checks for new commits at this interval.
  std::optional<Duration> monitor_interval = {};
  /// The last commit of a bounded source that does not start with a snapshot. For an unbounded source, the branch to follow.
  VersionChoice end = {};
  bool skips_deletes = false;  // commits that only remove rows; otherwise they fail the job
  OnUpdate on_update = OnUpdate::Fail;
  std::int64_t split_bytes = 128 << 20;  // larger files are divided among the tasks

  bool reads_commits() const { return monitor_interval || start != Start::Snapshot; }
};

}  // namespace weir::lake
