// The services that only the context of a real Task has. Operators reach them through free functions, which also accept other contexts.
#pragma once

#include <weir/dataflow/task_services.hpp>

namespace weir {

struct MiniBatchInput;

class RunningTask : public TaskServices {
 public:
  /// See operator_clock.hpp.
  virtual void use_monotonic_clock() = 0;
  virtual ProcessingTime wall_time() const = 0;

  virtual bool awaits_switch() const = 0;
  virtual void collect(const MiniBatchInput& input) = 0;
  virtual Operator& head() = 0;
};

/// Within open(): asks for mini-batches (mini_batch.hpp).
inline void collect_input(OperatorContext& context, const MiniBatchInput& input) {
  if (auto* task = dynamic_cast<RunningTask*>(&context.task_services())) task->collect(input);
}

/// Returns the first operator of the task, which has been opened, or null without a task. See graph/chained_readers.hpp.
inline Operator* task_head(OperatorContext& context) {
  auto* task = dynamic_cast<RunningTask*>(&context.task_services());
  return task != nullptr ? &task->head() : nullptr;
}

/// The port on which such a head passes an input on. The lower ports are those of its own results, of rejected rows and of a backfill.
constexpr std::uint32_t relay_port(std::uint32_t input) { return input + 2; }

/// Within open(): whether the task is a successor in a live change. The job is still running, so this is the time for slow preparations
/// that would otherwise wait for the first record.
inline bool awaits_switch(const OperatorContext& context) {
  const auto* task = dynamic_cast<const RunningTask*>(&context.task_services());
  return task != nullptr && task->awaits_switch();
}

}  // namespace weir
