// Records a job's recent checkpoints and restarts, for monitoring only. A value of bounded size; times are the supervisor's.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <weir/base/result.hpp>
#include <weir/coordination/checkpoint_coordinator.hpp>
#include <weir/coordination/restart_policy.hpp>

namespace weir {

/// A checkpoint from its trigger to its end.
struct CheckpointRun {
  CheckpointId id = 0;
  ProcessingTime triggered = {};
  std::optional<ProcessingTime> stored = {};  // when the last task had stored its part
  ProcessingTime ended = {};
  std::uint64_t bytes = 0;  // once it is stored: with the parts that older checkpoints wrote
  std::uint64_t new_bytes = 0;
  std::string last_task = {};
  std::optional<std::string> failure = {};  // why it was aborted
  SharedErrorDetails failure_details = {};
};

struct RestartNote {
  std::uint64_t attempt = 0;  // that ended
  ProcessingTime failed_at = {};
  std::string why = {};
  bool in_take_over = false;  // a new leader aborted the attempt, and may not know yet that a node is lost
  SharedErrorDetails details = {};
};

class JobJournal {
 public:
  static constexpr std::size_t kKept = 20;  // of checkpoints, and of restarts

  void triggered(CheckpointId checkpoint, std::size_t tasks, ProcessingTime now);
  /// Calls for any checkpoint other than the pending one are ignored.
  void stored(CheckpointId checkpoint, std::uint32_t task, const StoredParts& parts);
  void all_stored(const Manifest& manifest, std::string last_task, ProcessingTime now);
  void ended(CheckpointId checkpoint, std::optional<std::string> failure, ProcessingTime now, const SharedErrorDetails& details = {});
  /// Discards the pending checkpoint, because the attempt has ended.
  void interrupted() { open_.reset(); }
  void restarted(RestartNote note);

  const std::optional<CheckpointRun>& open() const { return open_; }
  /// Returns the tasks that have not stored their part of the pending checkpoint.
  std::vector<std::uint32_t> awaited() const;
  /// Returns the checkpoints that have ended, oldest first.
  const std::vector<CheckpointRun>& checkpoints() const { return checkpoints_; }
  std::uint64_t failed_checkpoints() const { return failed_checkpoints_; }
  /// Oldest first.
  const std::vector<RestartNote>& restarts() const { return restarts_; }

 private:
  std::optional<CheckpointRun> open_;
  std::vector<bool> has_stored_;  // by task
  std::vector<CheckpointRun> checkpoints_;
  std::uint64_t failed_checkpoints_ = 0;
  std::vector<RestartNote> restarts_;
};

}  // namespace weir
