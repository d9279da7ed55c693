// Decides how the state of a running job gets to the tasks that are to replace some of its own. A pure state machine, the same for a
// cluster and for a job in one process: a ChangeDriver asks next() whenever something has happened, and does what it says.
//
//   handover := Checkpoint? round (Checkpoint round)* Hold Switch       StartOver at any point
//   round    := Copy Checkpoint*
//
// Each round copies what has changed during the one before, so rounds get shorter. When they are short, or get no shorter, all tasks
// hold at one more checkpoint: only its changes are copied while the job stands still. The driver lets these checkpoints overtake, so
// that none waits for a backlog. A round of large state lasts minutes, so checkpoints go on within it, and sinks publish.
#pragma once

#include <cstdint>
#include <optional>

#include <weir/coordination/checkpoint_coordinator.hpp>
#include <weir/coordination/copy_rounds.hpp>

namespace weir {

class Handover {
 public:
  enum class Step : std::uint8_t {
    Wait,
    Checkpoint,  // take one
    Copy,        // successors follow the newest one: answered by copied()
    Hold,        // take one at which tasks hold: answered by holds_at()
    Switch,      // they hold at the newest one
    StartOver,   // with new successors: the newest one does not build on what these have
  };
  /// When successors get their state. AtTheSwitch takes no memory for a second copy, and a pause that grows with the state.
  enum class Copying : std::uint8_t { Ahead, AtTheSwitch };

  explicit Handover(Copying copying = Copying::Ahead) : copying_(copying) {}

  /// `newest` is the job's newest complete checkpoint, or null.
  Step next(const CheckpointCoordinator& checkpoints, const Manifest* newest, ProcessingTime now);
  /// When to ask again although nothing has happened.
  std::optional<ProcessingTime> next_event() const { return checkpoint_at_; }
  bool is_copying() const { return copies_since_.has_value(); }
  /// All successors have caught up.
  void copied(ProcessingTime now);
  /// 0: tasks were released.
  void holds_at(CheckpointId checkpoint) { hold_ = checkpoint; }
  CheckpointId hold() const { return hold_; }

 private:
  Step while_copying(const CheckpointCoordinator& checkpoints, const Manifest* newest, ProcessingTime now);
  void plan_checkpoint(const CheckpointCoordinator& checkpoints, ProcessingTime now);

  Copying copying_;
  CopyRounds rounds_;
  CheckpointId hold_ = 0;
  CheckpointId seen_in_round_ = 0;  // the newest that was complete before the last round's end
  std::optional<ProcessingTime> checkpoint_at_;
  std::optional<ProcessingTime> copies_since_;
  std::optional<Duration> took_;  // the last round
  bool close_enough_ = false;
};

}  // namespace weir
