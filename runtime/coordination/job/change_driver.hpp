// Drives a change of a running job, on a cluster and in a program alike. Successors, the tasks of the next attempt, are started beside
// the running ones and follow checkpoints (handover.hpp) until they take over. Whatever goes wrong with them before that, the job does
// not notice, and the change is tried again. If the new attempt fails before its first checkpoint, the job goes on under its old plan.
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

/// Where the successors run: in workers' processes, or as actors of this one. Its functions may call the driver back.
class ChangeEnvironment {
 public:
  virtual ~ChangeEnvironment() = default;
  /// Starts successors and returns the attempt reserved for them; answered by prepared(). An Error undoes the change.
  virtual Result<std::uint64_t> prepare(Handover::Copying copying) = 0;
  /// Has the successors follow a checkpoint; answered by copied().
  virtual void copy(const Manifest& checkpoint) = 0;
  /// Ends the successors, if there are any that have not taken over.
  virtual void drop() = 0;
  /// Lets the running tasks go on that hold at this checkpoint.
  virtual void release(CheckpointId hold) = 0;
  /// The figures of the running operators, which tell whether a sink waits for its server.
  virtual std::vector<OperatorFigures> operators() const = 0;
  virtual void warn(const std::string& text) = 0;
  /// The change has entered a state, as people are told it: preparing, copying, shadowing, switching or settling.
  virtual void entered(const std::string& state) = 0;
  virtual void undone(const std::string& why) = 0;
};

struct WantedChange {
  std::string name;  // for people: "change 3 (parallelism 2 to 4)"
  bool new_code = false;
  bool drops_state = false;
  bool shadow = false;   // the first successors only run beside the job, to be compared with it
  bool patient = false;  // it waits for as long as checkpoints fail; otherwise failing checkpoints soon undo it
};

class ChangeDriver {
 public:
  enum class Stage : std::uint8_t {
    Idle,
    Due,        // there are no successors yet
    Preparing,  // they start
    Copying,
    Comparing,  // the owner runs them as a shadow from the checkpoint at which tasks hold, until compared() or undo()
    Switching,  // the running attempt gives way
    Settling,   // the attempt runs under the new plan, and has no checkpoint yet
  };
  /// Whether another try may end better. A failure of the job's code passes unless the code is new.
  enum class Cause : std::uint8_t { Passing, Code, Lasting };

  ChangeDriver(JobSupervisor& supervisor, ChangeEnvironment& environment) : supervisor_(supervisor), environment_(environment) {}

  void begin(WantedChange wanted);
  /// Takes the steps that are due. `newest` is the job's newest complete checkpoint, or null.
  void pursue(const Manifest* newest, ProcessingTime now);
  /// When to call pursue() although nothing has happened.
  std::optional<ProcessingTime> next_event() const;

  /// Each effect of the supervisor, before it is carried out.
  void observe(const JobEffect& effect, ProcessingTime now);
  void prepared();
  /// The successors have caught up, with `bytes` in all rounds so far.
  void copied(std::uint64_t bytes, ProcessingTime now);
  void compared();
  /// Lets the running tasks go on, if they hold.
  void release();
  /// The successors failed, or a checkpoint that they need. Costs a try.
  void failed(const std::string& why, Cause cause, ProcessingTime now);
  /// Ends the successors and makes the change due again, at no cost.
  void start_over();
  /// The attempt that begins runs under the new plan.
  void settle();
  /// Whether a failure of the job's attempt costs the change instead of the job. If so, it is dealt with.
  bool absorbs(const TaskFailure& failure, ProcessingTime now);
  /// Gives the change up, if there is one. The job goes on under its old plan.
  void undo(const std::string& why, ProcessingTime now);
  /// The change is over: its attempt has a checkpoint.
  void finish() { fall_back_to(Stage::Idle); }

  Stage stage() const { return stage_; }
  /// Whether there are successors, and the job does not depend on them yet.
  bool prepares() const { return stage_ > Stage::Due && stage_ < Stage::Switching; }
  const WantedChange& wanted() const { return wanted_; }
  /// The checkpoint at which tasks hold or are about to; 0: none.
  CheckpointId hold() const { return handover_.hold(); }
  /// How long the job stood still, and the state that was copied ahead; empty where there was no switch, or no copy.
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
  std::string state_;           // that the environment was told last
  std::uint32_t failures_ = 0;  // of tries
  std::string failure_;         // of the last try, until the next one begins
  std::uint64_t attempt_ = 0;   // of the successors
  Handover handover_;
  std::optional<ProcessingTime> again_at_;
  std::optional<ProcessingTime> held_since_;
  std::optional<Duration> pause_;
  std::optional<std::uint64_t> moved_bytes_;
  std::uint64_t undone_attempt_ = 0;  // the last one that ran under a plan which was given up
};

}  // namespace weir
