// Collects the metrics of a task in one attempt, in addition to the totals in TaskMetrics: its time, its operators' records, its edges and
// its checkpoints. The task updates them once per batch or run, never per record, and without reading a clock.
//
// Only the task's thread may call functions that modify the meter, unless stated otherwise. Any thread may call fill().
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <utility>
#include <vector>

#include <weir/dataflow/checkpoint_phases.hpp>
#include <weir/dataflow/element.hpp>
#include <weir/dataflow/flow_counter.hpp>
#include <weir/dataflow/task_figures.hpp>
#include <weir/dataflow/time_ledger.hpp>

namespace weir {

/// A task's position in its plan, with the numbers by which metrics identify edges and tasks.
struct TaskLayout {
  struct Output {
    std::uint32_t edge = 0;
    std::vector<std::uint32_t> receivers = {};  // of each channel
    std::uint32_t node = 0;                     // this and the next as OutputFigures has them
    std::uint32_t port = 0;
  };

  std::vector<std::shared_ptr<const OperatorMetrics>> operators;  // owned with the task, which may be gone
  std::vector<std::uint32_t> input_edges = {};                    // of each input channel
  std::vector<std::uint32_t> senders = {};                        // likewise
  std::vector<Output> outputs = {};
};

/// Values that only the task's own thread can measure.
struct TaskMeasurement {
  struct Queue {
    std::uint32_t batches = 0;
    std::uint32_t capacity = 0;  // 0: any number
  };

  struct Disk {
    std::uint64_t bytes = 0;
    std::string full = {};  // as OperatorProfile::full_disk
  };

  std::vector<std::uint64_t> state_bytes;  // of each operator
  std::vector<Queue> queues;               // of each input channel
  std::optional<std::uint32_t> holding_channel;
  std::map<std::size_t, Disk> disks = {};  // of the operators whose state may go there
};

class TaskMeter {
 public:
  /// Call this in each attempt, before the task counts anything.
  void open(TaskLayout layout);

  TaskActivity& activity() { return activity_; }
  void enter(std::int64_t now_ns, TimeState state);
  /// Any thread.
  void add(const TimeSample& sample);

  /// Counts the records that an operator was offered, minus those reported by gave_back() since the last call.
  void offered(std::uint32_t node, std::size_t records) {
    nodes_[node].in.add(records - std::min(records, std::exchange(nodes_[node].given_back, 0)));
  }
  void gave_back(std::uint32_t node, std::size_t records) { nodes_[node].given_back += records; }
  void emitted(std::uint32_t node, std::size_t records) { nodes_[node].out.add(records); }
  FlowCounter& input(std::uint32_t channel) { return inputs_[input_of_channel_[channel]]; }
  FlowCounter& output(std::uint32_t output) { return outputs_[output]; }

  /// Records that a sink receives records that were read at `read_ns`. Their latency ends with the task's step.
  void writes(std::uint32_t node, std::size_t records, std::int64_t read_ns);
  /// Steps that follow each other closely are counted together.
  void end_step(std::int64_t now_ns) {
    if (writing_ && now_ns - latency_counted_ns_ > kStepsTogetherNs) end_run(now_ns);
  }
  void end_run(std::int64_t now_ns);

  /// Any thread.
  void reach(CheckpointId checkpoint, wire::CheckpointPhase phase, std::int64_t now_ns);
  void stores(CheckpointId checkpoint, std::uint64_t bytes);
  /// Reports the state sizes from the operators' snapshots. The larger of this and the measured size is shown.
  void show_stored(std::vector<std::uint64_t> bytes);
  void finish();
  /// Publishes a measurement, and requests new samples of the record sizes.
  void show(TaskMeasurement measurement);

  /// Sets the fields from `time` on.
  void fill(wire::TaskFigures& figures, std::int64_t now_ns);

 private:
  static constexpr std::int64_t kStepsTogetherNs = 200'000;  // the maximum error of a latency

  struct Node {
    SoleCount in;
    SoleCount out;
    std::size_t given_back = 0;
    std::size_t written = 0;   // records whose latency is not counted yet
    std::int64_t read_ns = 0;  // of the first of them
    TimeHistogram latency;     // guarded
  };

  std::vector<OperatorProfile> chain() const;
  std::vector<wire::InputFigures> inputs() const;
  std::vector<wire::OutputFigures> outputs() const;

  TaskActivity activity_;
  std::vector<std::uint32_t> input_of_channel_;
  bool writing_ = false;  // some node has `written`
  std::int64_t latency_counted_ns_ = 0;

  std::mutex mutex_;  // guards the following members, except for the counters in the vectors
  TaskLayout layout_;
  std::vector<Node> nodes_;
  std::vector<FlowCounter> inputs_;
  std::vector<FlowCounter> outputs_;
  TimeLedger time_;
  CheckpointPhases checkpoints_;
  TaskMeasurement measured_;
  std::vector<std::uint64_t> stored_bytes_;
  bool finished_ = false;
};

}  // namespace weir
