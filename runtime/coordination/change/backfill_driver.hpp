// Drives an upgrade with a backfill, which consists of two live changes. A ChangeDriver performs each of them.
//
//   Entering -> Filling -> Switching -> done        Switching returns to Filling if its last checkpoint has not caught up
//                  +-----> Leaving   -> undone      when the change is withdrawn
//
// A restart in any phase before the switch continues with Filling. The phase is not logged: a new leader derives it from the operators
// that run. A pure state machine on its owner's thread.
#pragma once

#include <weir/coordination/backfill_state.hpp>
#include <weir/coordination/change_driver.hpp>

namespace weir {

class BackfillDriver {
 public:
  enum class Phase : std::uint8_t { Entering, Filling, Switching, Leaving };

  /// The driver must have begun the change. It and the supervisor must outlive this object.
  BackfillDriver(const PendingChange& change, ChangeDriver& driver, JobSupervisor& supervisor);

  /// Takes the place of ChangeDriver::pursue(). `shape` is that of the running attempt, and `newest` may be null.
  void pursue(const JobShape& shape, const Manifest* newest, ProcessingTime now);
  std::optional<ProcessingTime> next_event() const;
  /// Call it when an attempt begins other than by a switch.
  void on_restart(const Manifest* newest, ProcessingTime now);
  /// Counts the crash of a worker. Returns false after too many, since the backfill may be their cause.
  bool tolerates_crash();
  /// Returns false if it is too late.
  bool withdraw(ProcessingTime now);

  Phase phase() const { return phase_; }
  /// True if the current attempt has the hidden operators.
  bool is_deployed() const;
  /// The longest pause before the last switch: when the hidden operators were added, or for a switch that was tried in vain.
  Duration earlier_pause() const { return earlier_pause_; }

 private:
  void enter(Phase phase, ProcessingTime now);
  void fill(const Manifest* newest, ProcessingTime now);

  const std::uint64_t change_;
  const bool revives_;
  ChangeDriver& driver_;
  JobSupervisor& supervisor_;
  Phase phase_;
  bool withdrawn_ = false;
  std::uint32_t crashes_ = 0;
  CheckpointId rejected_ = 0;  // the last checkpoint at which a switch was tried in vain
  std::optional<ProcessingTime> began_;
  std::optional<ProcessingTime> checkpoint_at_;
  std::optional<ProcessingTime> running_at_;  // the last event at which the tasks did not hold
  Duration earlier_pause_{0};
};

}  // namespace weir
