// Drives a change of a running job, on a cluster or standalone. The tasks of the next attempt, called successors, start next to the running
// tasks and restore each new checkpoint (handover.hpp) until they take over. If they fail before that, the job is unaffected and the change
// is retried. If the new attempt fails before its first checkpoint, the job returns to its old plan.
//
//   Idle -> Due -> Preparing -> Copying -> Switching -> Settling -> Idle      undone in any stage -> Idle
//            ^        |           |  +---> Comparing
//            +--------+-----------+-----------+               a try failed, or the shadow agreed
//
// A pure state machine on its owner's thread: events come in as calls, and effects go to the supervisor and to a ChangeEnvironment.
// After each event the owner carries out the supervisor's effects, calls pursue(), and carries them out again.
#pragma once

#include <weir/coordination/handover.hpp>
#include <weir/coordination/job_supervisor.hpp>
#include <weir/dataflow/operator_metrics.hpp>

namespace weir {

/// Runs the successors, in worker processes or as actors of this process. Its functions may call back into the driver.
class ChangeEnvironment {
 public:
  virtual ~ChangeEnvironment() = default;
  /// Starts successors and returns the attempt reserved for them; answered by prepared(). An Error undoes the change.
  virtual Result<std::uint64_t> prepare(Handover::Copying copying) = 0;
  /// Makes the successors restore a checkpoint; answered by copied().
  virtual void copy(const Manifest& checkpoint) = 0;
  /// Stops the successors, unless they have taken over.
  virtual void drop() = 0;
  /// Resumes the running tasks that are paused at this checkpoint.
  virtual void release(CheckpointId hold) = 0;
  /// Returns the metrics of the running operators, which show whether a sink is waiting for its server.
  virtual std::vector<OperatorFigures> operators() const = 0;
  virtual void warn(const std::string& text) = 0;
  /// Reports the user-visible state of the change: preparing, copying, shadowing, switching or settling.
  virtual void entered(const std::string& state) = 0;
  /// `failure` is that of the task whose failure has undone the change, if one has.
  virtual void undone(const std::string& why, const SharedErrorDetails& failure) = 0;
};

struct WantedChange {
  std::string name;  // for people: "change 3 (parallelism 2 to 4)"
  bool new_code = false;
  bool drops_state = false;
  bool shadow = false;   // the first successors only run next to the job, to compare their output
  bool patient = false;  // keep waiting while checkpoints fail, instead of undoing the change
  bool drains = false;   // no records may be stored in flight; see graph/pushed_input.hpp
};

class ChangeDriver {
 public:
  enum class Stage : std::uint8_t {
    Idle,
    Due,        // there are no successors yet
    Preparing,  // the successors are starting
    Copying,
    Comparing,  // the owner runs them as a shadow from the checkpoint at which tasks hold, until compared() or undo()
    Switching,  // the successors take over
    Settling,   // the attempt runs under the new plan, and has no checkpoint yet
  };
  /// The kind of a failure: transient, in the job's code, or permanent. A failure in the code is retried unless the code is new.
  enum class Cause : std::uint8_t { Passing, Code, Lasting };

  ChangeDriver(JobSupervisor& supervisor, ChangeEnvironment& environment) : supervisor_(supervisor), environment_(environment) {}

  void begin(WantedChange wanted);
  /// Takes the steps that are due. `newest` is the job's newest complete checkpoint, or null.
  void pursue(const Manifest* newest, ProcessingTime now);
  /// Returns the time at which to call pursue() even if no event occurs.
  std::optional<ProcessingTime> next_event() const;

  /// Call this with each effect of the supervisor, before it is carried out.
  void observe(const JobEffect& effect, ProcessingTime now);
  void prepared();
  /// The successors have caught up, with `bytes` in all rounds so far.
  void copied(std::uint64_t bytes, ProcessingTime now);
  void compared();
  /// Resumes the running tasks if they are paused.
  void release();
  /// Reports that the successors, or a checkpoint that they need, have failed. This counts against the retry limit.
  void failed(const std::string& why, Cause cause, ProcessingTime now);
  /// Stops the successors and schedules the change again, without counting a retry.
  void start_over();
  /// Reports that the attempt that is starting runs under the new plan.
  void settle();
  /// Returns true, and handles the failure, if it counts against the change instead of the job.
  bool absorbs(const TaskFailure& failure, ProcessingTime now);
  /// Aborts the current change, if any. The job continues under its old plan.
  void undo(const std::string& why, ProcessingTime now, const SharedErrorDetails& failure = {});
  /// Completes the change, after its attempt has taken a checkpoint.
  void finish() { fall_back_to(Stage::Idle); }

  Stage stage() const { return stage_; }
  /// Whether there are successors, and the job does not depend on them yet.
  bool prepares() const { return stage_ > Stage::Due && stage_ < Stage::Switching; }
  const WantedChange& wanted() const { return wanted_; }
  /// Returns the checkpoint at which tasks are or will be paused, or 0.
  CheckpointId hold() const { return handover_.hold(); }
  /// Return how long the job was paused, and how much state was copied in advance. Empty if there was no switch or no copy.
  std::optional<Duration> pause() const { return pause_; }
  std::optional<std::uint64_t> moved_bytes() const { return moved_bytes_; }

 private:
  bool runs() const { return supervisor_.phase() == JobSupervisor::Phase::Running; }
  void enter(const std::string& state);
  void prepare(ProcessingTime now);
  void hand_over(const Manifest* newest, ProcessingTime now);
  void switch_over(ProcessingTime now);
  void fall_back_to(Stage stage);

  JobSupervisor& supervisor_;
  ChangeEnvironment& environment_;
  Stage stage_ = Stage::Idle;
  WantedChange wanted_;
  std::string state_;           // last reported to the environment
  std::uint32_t failures_ = 0;  // of tries
  std::string failure_;         // of the last try, until the next one begins
  std::uint64_t attempt_ = 0;   // of the successors
  Handover handover_;
  std::optional<ProcessingTime> again_at_;
  std::optional<ProcessingTime> held_since_;
  std::optional<Duration> pause_;
  std::optional<std::uint64_t> moved_bytes_;
  std::uint64_t undone_attempt_ = 0;  // the last attempt that ran under an aborted plan
};

}  // namespace weir
