// Publishes a task's metrics to its cell on the JobBoard, from the events that the task's actor reports. Owned by that actor;
// single-threaded. Times are nanoseconds of the steady clock.
#pragma once

#include <cstdint>
#include <functional>

#include <weir/actors/stored_sizes.hpp>
#include <weir/actors/task_actor.hpp>

namespace weir {

class TaskReporter {
 public:
  /// Borrows the actor's options, which change when its task is reused for another attempt.
  explicit TaskReporter(const TaskActorOptions& options) : options_(options) {}

  TaskCell& cell() const { return options_.board->tasks[options_.number]; }

  /// Call it in each attempt, once the task is connected. Any thread may call `ask_to_measure`.
  void open(Task& task, std::function<void()> ask_to_measure);
  /// Time counts from here until stop().
  void start(std::int64_t now_ns);
  void stop(std::int64_t now_ns);

  /// Bracket a call that only delivers a message to the task, which runs afterwards.
  void begin_call(std::int64_t now_ns);
  void end_call(const Task& task, std::int64_t now_ns) { leave(task, now_ns, TimeState::Kind::Ready); }
  void begin_run(std::int64_t now_ns);
  void end_run(Task& task, std::int64_t now_ns);
  /// Bracket a wait for credit in the middle of a call.
  void begin_credit_wait(Task& task, std::int64_t now_ns);
  void end_credit_wait(std::int64_t now_ns);

  void add_chunk(CheckpointId checkpoint, std::uint32_t node, const StateChunk& chunk);
  void end_snapshot(const Task& task, CheckpointId checkpoint, SnapshotMode mode);

  /// Publishes the task's counters, and periodically the more expensive metrics.
  void report(Task& task);
  /// Publishes the expensive metrics now, including those of the operators.
  void measure(Task& task);

 private:
  /// `otherwise` is the state to record if the task would be idle.
  void leave(const Task& task, std::int64_t now_ns, TimeState::Kind otherwise);
  void show_state_and_skew(Task& task);

  const TaskActorOptions& options_;
  bool counting_ = false;
  std::int64_t run_began_ns_ = 0;
  std::int64_t credit_wait_began_ns_ = 0;
  std::int64_t waited_ns_ = 0;  // waiting for credit, since the last run ended
  double capacity_in_use_ = 0;  // at the end of the last run
  std::uint64_t reports_ = 0;
  ProcessingTime sampled_at_;
  StoredSizes stored_sizes_;
};

}  // namespace weir
