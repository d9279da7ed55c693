// Writes a task's part of each checkpoint: it freezes the operators' state, writes that state in short steps between batches, and stores the
// elements that a barrier has overtaken. The task decides when a snapshot begins and ends.
//
//   snapshot := begin (freeze write_some*)? discard?
//
// It borrows the environment and the state. Not thread-safe.
#pragma once

#include <functional>
#include <vector>

#include <weir/dataflow/task_environment.hpp>

namespace weir {

class TaskSnapshotter {
 public:
  explicit TaskSnapshotter(TaskEnvironment& environment) : environment_(environment) {}

  /// Adds the state of the task's next operator.
  void add(OperatorState& state) { states_.push_back(&state); }

  /// The snapshot is a delta if the barrier's parent is the task's previous snapshot.
  void begin(const Barrier& barrier, CheckpointId previous);
  void freeze(CheckpointId last_complete);
  /// Calls `on_operator` with the index of each operator before it writes that operator's state. Returns the nanoseconds spent.
  std::int64_t write_some(const std::function<void(std::uint32_t)>& on_operator);
  void discard();

  SnapshotMode mode() const { return mode_; }
  bool is_writing() const { return is_writing_; }
  /// Whether the next write_some() goes before the task's other work.
  bool has_priority(std::int64_t ticks_ns) const { return ticks_ns >= next_write_ns_; }

  /// Adds an in-flight element to the snapshot that has begun. in_flight.hpp describes `table`.
  void store(std::string table, const Element& element);
  /// Keeps an in-flight element until store_recorded(), because the gate may record it before the snapshot begins.
  void record(std::string table, const Element& element);
  void store_recorded();
  void drop_recorded() { recorded_.clear(); }

 private:
  TaskEnvironment& environment_;
  std::vector<OperatorState*> states_;
  std::vector<StateChunk> recorded_;
  Barrier barrier_;
  SnapshotMode mode_ = SnapshotMode::Full;
  bool is_writing_ = false;
  std::int64_t next_write_ns_ = 0;
};

}  // namespace weir
