// Restores the parts of a checkpoint that belong to a task and not to its operators: the records in flight, the watermark, and whether the
// task had finished. A value.
#pragma once

#include <optional>
#include <vector>

#include <weir/dataflow/job_settings.hpp>
#include <weir/dataflow/task_parts.hpp>

namespace weir {

class InputGate;

/// What a task remembers beside its operators' state.
struct TaskMeta {
  EventTime watermark = EventTime::min();
  bool finished = false;
};

class TaskRestorer {
 public:
  explicit TaskRestorer(const JobSettings& settings) : isolating_(settings.isolating) {}

  /// Moves the input's restored elements to its channel of the gate. Returns the number of batches, for which no sender has spent credit.
  std::uint32_t fill_channel(InputGate& gate, std::uint32_t channel, TaskInput& input) const;
  /// Removes from `chunks` the records that were in flight to an operator after the head, and returns them in order.
  std::vector<BatchPtr> take_in_flight(const TaskNode& node, std::vector<StateChunk>& chunks) const;

  /// Returns where the task resumes: the least progress of the tasks in the checkpoint. Empty if it starts without one.
  static std::optional<TaskMeta> resume_point(const std::vector<TaskMeta>& stored, const TaskNode& head);

 private:
  std::vector<BatchPtr> parts_of(BatchPtr batch) const;

  bool isolating_;
};

}  // namespace weir
