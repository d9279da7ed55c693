// A task is one running instance of a chain of fused operators: its gate, the operators, its outgoing edges and
// its part in checkpoints. It is the whole behaviour of the task actor and knows neither actors nor clocks:
// calls come in, effects go out through TaskEnvironment. The simulator drives the same class.
//
//   run() takes one step after another: write a piece of the snapshot in progress; if downstream has room, continue
//   what an operator left unfinished or gave back, or take the next input (a source: poll). With nothing to do it flushes
//   partial batches, so that a quiet stream is fast and a busy one sends full batches; one that is always busy flushes
//   now and then, so that a record for a rare receiver does not wait until others fill its batch. A step is short: see pace.hpp.
//
// A checkpoint at a task: reported by the gate (aligned or overtaking) or, where no channel can bring it, by the
// trigger; state is frozen; the barrier is forwarded; the frozen state is written between batches; when it is
// written, the barrier has left on every channel and no channel is recorded any more, snapshot_done is called (I5).
//
// When a job is changed (task_change.cpp) all its tasks hold at a barrier. A task that stays is then rewired; one that does not retires,
// and a successor, which was filled from earlier checkpoints, takes over.
//
//   successor := (begin_round restore* catch_up)+ take_over
//
// The barriers of a change overtake (task_barrier.cpp), and what they pass comes back from the checkpoint, to a task that stays as well. A
// task that would still keep the others waiting rests at the barrier of a round of copying, so that it is ready for the next one.
//
// At the head of a loop (a task with feedback channels) the end is found by probes: see loop_end.hpp.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <weir/dataflow/checkpoint_demand.hpp>
#include <weir/dataflow/credit.hpp>
#include <weir/dataflow/input_gate.hpp>
#include <weir/dataflow/job_settings.hpp>
#include <weir/dataflow/loop_end.hpp>
#include <weir/dataflow/operator.hpp>
#include <weir/dataflow/output_edge.hpp>
#include <weir/dataflow/pace.hpp>
#include <weir/dataflow/source_limit.hpp>
#include <weir/dataflow/source_transactions.hpp>
#include <weir/dataflow/task_disk.hpp>
#include <weir/dataflow/task_environment.hpp>
#include <weir/dataflow/task_parts.hpp>
#include <weir/dataflow/task_restorer.hpp>
#include <weir/dataflow/task_snapshotter.hpp>
#include <weir/dataflow/task_wait.hpp>

namespace weir {

class LateRecords;
class MiniBatches;
class TaskMeter;
class TaskTransactions;
struct TimeState;
namespace wire {
enum class CheckpointPhase : std::uint8_t;
}  // namespace wire

/// The job's settings, and the task's position in the plan.
struct TaskOptions : JobSettings {
  TaskOptions() = default;
  explicit TaskOptions(const JobSettings& job) : JobSettings(job) {}

  std::uint32_t task = 0;
  std::uint32_t parallelism = 1;
  AttemptId attempt;
  std::uint32_t key_groups = kDefaultKeyGroups;
  std::vector<std::string> drop_state;  // as PlanOptions has it
  std::vector<KeyGroup> cuts = {};      // as KeyRanges has them
};

/// What a task was doing, for messages.
struct TaskPosition {
  std::string operator_name;
  Origin origin;
};

struct TaskMetrics {
  std::uint64_t records_in = 0;         // through channels
  std::uint64_t records_out = 0;
  std::uint64_t records_read = 0;       // by the task's source
  std::uint64_t records_written = 0;    // given to the task's sinks
  std::uint64_t records_dropped = 0;    // emitted on outputs that nobody reads, other than late ones
  std::uint64_t batches_in = 0;
  std::uint64_t snapshot_ns = 0;        // time spent on snapshots
  std::uint64_t longest_pause_ns = 0;   // the longest single step of a snapshot
  std::uint64_t limited = 0;            // times that its source's limit stopped it
};

/// Stored state for each operator of a task.
using TaskChunks = std::vector<std::vector<StateChunk>>;
/// Sees what an operator of a task emits, and as port 0 what a sink gets.
using TaskWatcher = std::function<void(std::uint32_t node, std::uint32_t port, const AnyBatch& batch)>;

class Task {
 public:
  /// `nodes` in topological order; the first one is the head, which gets the inputs. Opens all operators; throws what
  /// they throw.
  Task(TaskOptions options, std::vector<TaskNode> nodes, std::vector<TaskInput> inputs, std::vector<TaskOutput> outputs,
       TaskEnvironment& environment);
  ~Task();

  /// A successor: it has no channels yet and does not run. Opens the operators that open ahead, with the lists of the first round.
  Task(TaskOptions options, std::vector<TaskNode> nodes, TaskEnvironment& environment);
  void begin_round();
  void restore(TaskChunks chunks);
  void catch_up();
  /// The tables that go on from a copy on this machine's disk, and need no more of the first round.
  std::vector<OperatorTable> recovered() const { return disk_.recovered(); }
  /// The last round, with what was not restored yet of the checkpoint at which its predecessors hold. Opens the other operators.
  void take_over(TaskChunks chunks, std::vector<TaskInput> inputs, std::vector<TaskOutput> outputs);

  /// A task that holds gets other channels, and goes on with them when it is run.
  void rewire(TaskPorts ports, std::vector<TaskInput> inputs, std::vector<TaskOutput> outputs);
  /// The change for which it holds at this checkpoint, or is about to, is off: it goes on as it is.
  void release(CheckpointId checkpoint) { released_ = std::max(released_, checkpoint); }
  /// Closes what its operators have open outside. Afterwards it may only be destroyed, by any thread.
  void retire();

  void on_element(std::uint32_t channel, Element element);
  void on_grant(std::uint32_t edge, std::uint32_t channel, const Grant& grant);
  /// The coordinator starts a checkpoint. A source injects the barrier; others act on it only once no barrier can reach
  /// them any more: all channels have ended, though the task may still drain or the loop that it heads go on.
  void on_trigger(const Barrier& barrier);
  void on_complete(CheckpointId checkpoint);
  /// Repeats the last on_complete() for the source alone; see uploaded_checkpoints.hpp.
  void on_uploaded();
  void on_abandoned(CheckpointId checkpoint);
  void on_time();
  void on_wake();

  /// Of a source's task: how many records a second it reads, 0 for none; empty: as many as it can.
  void limit_source(std::optional<double> rate);
  /// From the next barrier on.
  void set_alignment_limit(Duration limit) { options_.alignment_limit = limit; }

  /// Null: nobody watches.
  void watch(TaskWatcher watcher) { watcher_ = std::move(watcher); }
  /// From now on it counts there too, until it is rewired. The meter is open, and outlives that time.
  void count_in(TaskMeter& meter) { meter_ = &meter; }
  /// Has its operators show their figures, and shows its own to the meter. Not within a run.
  void measure();
  /// What its time goes into while it does not run, as of its last run; backpressure as of now.
  TimeState waiting_state() const;
  /// Of an output: see Partitioner.
  std::vector<std::uint32_t> take_loads(std::uint32_t edge) { return edges_[edge]->take_loads(); }
  std::optional<FrequentKey> frequent_key(std::uint32_t edge) const { return edges_[edge]->frequent_key(); }

  /// Takes up to `steps` steps. True when there is more to do right away.
  bool run(std::size_t steps);

  bool finished() const { return finished_; }
  /// Whether the task is paused at a checkpoint until release().
  bool holds() const { return held_at_ > released_; }
  TaskPosition position() const;
  /// Which is running. May be asked in a signal handler, on the thread that runs the task.
  std::string_view running_operator() const noexcept { return nodes_[active_].name; }
  const TaskMetrics& metrics() const { return metrics_; }
  /// Those of its operators; any thread may read them.
  std::vector<std::shared_ptr<const OperatorMetrics>> operator_metrics() const;
  /// Those given to sinks, without what follows the snapshot that the job ends with: nobody will publish that.
  std::uint64_t records_written() const { return written_at_end_.value_or(metrics_.records_written); }
  const InputGate& gate() const { return gate_; }
  /// The queued batches of a channel for which its sender has spent credit.
  std::size_t credited_batches(std::uint32_t channel) const { return gate_.queued_batches(channel) - uncredited_[channel]; }
  /// The last watermark made here or, where none is made, that of the inputs.
  EventTime watermark() const;
  /// What holds it back, for people: a split, or the task at the far end of a channel. Empty when nothing does.
  std::string watermark_holder() const;
  bool blocked() const;
  /// Since its last run.
  TaskWait waits_for() const { return wait_; }
  /// Of its first operator: see Operator. 0 while the task is held back, since answers then wait for the task.
  double capacity_in_use() const;
  std::size_t state_bytes() const;
  /// The newest checkpoint with which the task publishes the results of all earlier records. In a job that does not flush, its newest.
  CheckpointId last_flushed() const;
  CheckpointDemand checkpoint_demand() const { return {std::max(last_frozen_, last_complete_), demand_}; }

 private:
  class Context;
  struct Snapshot {
    Barrier barrier;
    ProcessingTime due;  // from when on its barrier overtakes
  };

  /// The next checkpoint, of which the task has heard.
  struct Awaited {
    Barrier barrier;
    ProcessingTime due;                                // from when on it overtakes
    std::optional<std::uint64_t> overdrawn_from = {};  // once it is due: the records that had left when there last was credit
  };

  /// The task takes no step but those of its snapshot.
  struct Rest {
    CheckpointId checkpoint = 0;
    std::optional<ProcessingTime> until;  // empty while that checkpoint is under way
  };

  /// For an operator behind the head: a batch that it gave back or that exceeds its allowance, or what came for it afterwards.
  struct Postponed {
    std::uint32_t node = 0;
    std::uint32_t input = 0;
    BatchPtr batch;  // null: an event
    std::function<void()> event;
  };

  /// What an operator last said of event time: new channels begin with it.
  struct TimeSaid {
    EventTime watermark = EventTime::min();  // before the end of time
    bool at_end = false;
    bool idle = false;
  };

  void connect_inputs(std::vector<TaskInput> inputs);
  void connect_outputs(std::vector<TaskOutput> outputs);
  void make_contexts();
  void open(std::uint32_t node);
  void refuse_unclaimed(std::uint32_t node);
  void restore_channels();
  void greet_receivers();
  void take_in_flight(std::uint32_t node, std::vector<StateChunk>& chunks);
  void restore_meta();
  void restore_watermark(EventTime time);
  bool step();
  bool step_on_disk();
  bool step_snapshot();
  bool step_work();
  bool step_postponed();
  bool step_time();
  bool step_finish();
  bool step_source();
  bool lacks_memory();
  void wait_for_memory();
  std::int64_t time_or_bytes(std::int64_t spent_ns, std::uint64_t bytes) const;
  bool step_gate();
  void adapt_poll(std::int64_t spent_ns);
  std::int64_t lap();
  void end_step(std::int64_t spent_ns);
  TaskWait find_wait() const;
  void on_watermark_event(EventTime time);
  void on_input_end(std::uint32_t input, EventTime reached);
  void on_ended();
  void on_probe(const Probe& probe);
  bool send_probe();
  void consume(GateEvent event);
  bool collect(GateEvent& event);
  bool step_mini_batches();
  void release_mini_batches();
  std::vector<std::uint32_t> merge_fragments(GateEvent& event);
  std::uint32_t affordable_batch() const;
  void grant_credit(std::uint32_t channel, std::size_t records, std::int64_t spent_ns);
  void enter(std::uint32_t node);
  void activate(std::uint32_t node);
  void note_phase(CheckpointId checkpoint, wire::CheckpointPhase phase);
  void call_process(std::uint32_t node, BatchPtr batch, std::uint32_t input);
  void restore_late_records();
  void count_unread(std::uint32_t node, std::uint32_t port, const AnyBatch& batch);
  void deliver(std::uint32_t node, BatchPtr batch, std::uint32_t input);
  void process(std::uint32_t node, BatchPtr batch, std::uint32_t input);
  void put_back(BatchPtr batch);
  bool must_pause(std::uint32_t node);
  void emit(std::uint32_t node, std::uint32_t port, BatchPtr batch);
  void make_room();
  void postpone(std::uint32_t node, BatchPtr batch, std::size_t first, std::uint32_t input);
  bool is_postponed(std::uint32_t node) const;
  void resume_postponed();
  void forward_watermark(std::uint32_t node, EventTime time);
  void forward_idle(std::uint32_t node);
  void idle_reached(std::uint32_t node);
  void forward_split(std::uint32_t node, const SplitEvent& event);
  bool wants_split(std::uint32_t node, const std::string& split);
  std::optional<EventTime> split_time(std::uint32_t node, const std::string& split);
  void watermark_reached(std::uint32_t node, EventTime time);
  std::vector<std::uint32_t> targets(std::uint32_t node, PortTarget::Kind kind) const;
  void snapshot(const Barrier& barrier);
  void raise_demand(CheckpointDemand::Level level) { demand_ = std::max(demand_, level); }
  void check_snapshot_done();
  void act_on_trigger();
  void await(const Barrier& barrier);
  bool may_overtake(const Barrier& barrier) const;
  bool stores_postponed(const Barrier& barrier) const;
  bool passes_postponed(const Barrier& barrier) const;
  bool switch_awaits_calls();
  bool overdraws() const;
  void store_postponed();
  bool overloaded() const;
  bool would_delay_switch();
  void rest_if_slow(const Barrier& barrier);
  void limit_rest(CheckpointId complete);
  void rest_until(ProcessingTime time);
  void overtake_if_due();
  void overtake_downstream_if_due();
  bool barrier_waits_downstream() const;
  void overtake(std::uint32_t edge, const Barrier& barrier);
  bool step_held_barrier();
  TaskMeta meta() const;
  std::size_t batch_records() const;
  void flush();

  TaskOptions options_;
  TaskEnvironment& environment_;
  std::vector<TaskNode> nodes_;
  std::vector<TaskInput> input_specs_;
  std::vector<TaskOutput> output_specs_;
  std::vector<std::unique_ptr<Context>> contexts_;
  TaskDisk disk_;
  TaskSnapshotter snapshotter_{environment_};
  std::shared_ptr<const bool> memory_claim_;  // see MemoryLimit
  std::uint64_t step_bytes_ = 0;              // that this step has taken and sent, as far as they are known
  InputGate gate_{{}, nullptr};
  std::unique_ptr<MiniBatches> mini_batches_;  // null unless the head asks for them
  std::vector<CreditWindow> windows_;
  std::vector<std::uint32_t> uncredited_;  // batches at the front of each channel that were restored, or are parts of one
  std::vector<std::unique_ptr<OutputEdge>> edges_;
  SourceOperator* source_ = nullptr;
  std::size_t poll_records_ = 1;
  std::optional<SourceLimit> limit_;
  std::unique_ptr<TaskTransactions> transactions_;  // null unless the job keeps source transactions whole

  std::vector<TaskMeta>* meta_ = nullptr;    // a list in the head's state
  std::optional<EventTime> head_watermark_;  // the head has not finished with it
  std::optional<EventTime> made_watermark_;  // the last one that an operator of the chain made
  std::optional<std::size_t> finishing_;     // the node whose finish() is next
  bool source_waits_ = false;
  bool woken_ = false;
  bool time_due_ = false;                    // some operator asked to be called at a time that has come
  bool finished_ = false;
  bool finish_waits_ = false;
  bool was_finished_ = false;                // in the run restored from, and nothing has come since
  std::optional<LoopEnd> loop_;              // at the head of a loop
  std::optional<Probe> held_probe_;          // to be sent when all operators are drained
  std::optional<Barrier> trigger_;
  std::optional<Snapshot> snapshot_;
  bool last_snapshot_ = false;               // while operators prepare for the one that the job ends with
  CheckpointId last_frozen_ = 0;
  CheckpointId last_complete_ = 0;
  CheckpointDemand::Level demand_ = CheckpointDemand::Level::Changed;
  std::optional<std::uint64_t> written_at_end_;  // before the snapshot that the job ends with
  std::optional<Awaited> awaited_;
  std::optional<Rest> rest_;
  std::int64_t lap_ns_ = 0;                  // the latest reading of the ticks within a run
  std::int64_t step_ns_ = 0;                 // the laps of this step
  std::int64_t flushed_ns_ = 0;              // the reading at the last flush
  std::int64_t last_consumed_ns_ = 0;
  std::uint32_t active_ = 0;
  Origin origin_;
  TaskMetrics metrics_;
  std::deque<Postponed> postponed_;       // in the order in which operators get it
  std::optional<std::size_t> overdrawn_;  // records that this step emitted without room; empty where the task must not wait
  CheckpointId held_at_ = 0;
  CheckpointId released_ = 0;
  bool rewired_ = false;      // and has not run since
  bool inputs_over_ = false;  // all had ended when it was rewired, so it has kept its gate
  TaskWatcher watcher_;
  TaskMeter* meter_ = nullptr;
  std::int64_t watermark_read_ns_ = 0;  // of the record that caused head_watermark_
  bool awaits_server_ = false;          // why the source waits

  Listing listing_;       // that its watermarks are based on
  Listing idle_listing_;  // that its idleness is based on

  Pace pace_;
  std::vector<bool> feeds_watermarks_;      // of each operator: whether it or one behind it makes watermarks
  std::optional<std::uint32_t> consuming_;  // the channel whose batch the head is processing
  bool making_room_ = false;
  TaskWait wait_ = TaskWait::Input;
  std::int64_t busy_since_ns_ = 0;                   // when it last stopped waiting for input
  std::optional<std::int64_t> refused_ns_;           // when it last stopped waiting for its head to accept a batch
  std::int64_t unbroken_ns_ = 0;                     // the steps since nothing was postponed
  std::optional<std::int64_t> long_work_ns_;         // when these last took long
  std::optional<std::int64_t> long_work_before_ns_;  // and the time before, since once may be the machine's fault
};

}  // namespace weir
