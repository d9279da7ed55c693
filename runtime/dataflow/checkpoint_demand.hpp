// Tasks tell their job what the next checkpoint would be good for, so that checkpoints can follow the work
// (coordination/checkpoint_pace.hpp). A task reports after each snapshot, and whenever its level rises. A value.
#pragma once

#include <compare>
#include <cstdint>

namespace weir {

/// What checkpoints mean to a sink; see TaskServices::declare_commits().
enum class SinkCommits : std::uint8_t {
  Periodic,  // it needs them at the job's interval, neither sooner nor later; the default
  Batched,   // the same, but only after it has received rows or has called note_change(), like a sink that writes files
  Prompt,    // they publish its rows, and small commits do no harm
  None,      // it publishes without them
};

struct CheckpointDemand {
  enum class Level : std::uint8_t {
    Idle,
    Changed,   // the task has processed records, or its position has moved
    Results,   // rows wait in a sink with prompt commits
    Periodic,  // the task has a sink with periodic commits, or rows wait in one with batched commits
  };
  std::uint64_t after = 0;  // the task's newest checkpoint
  Level level = Level::Idle;

  /// A greater demand makes a smaller one obsolete.
  friend auto operator<=>(const CheckpointDemand&, const CheckpointDemand&) = default;
};

}  // namespace weir
