// What a task answers to those who read materialized views. A checkpoint whose barriers overtook rows is no cut through the views, since
// some have seen a row that is still in flight to others. So every task, also one without views, tells which of its snapshots were aligned.
//
// Part of the task's actor, whose thread it uses.
#pragma once

#include <vector>

#include <caf/allowed_unsafe_message_type.hpp>

#include <weir/dataflow/kept_view.hpp>
#include <weir/dataflow/task_parts.hpp>
#include <weir/wire/view_messages.hpp>

namespace weir {

namespace message {

/// From a worker to its task.
struct ReadViews {
  wire::ReadViews wanted;
};
/// Back to the worker that asked.
struct ViewsRead {
  wire::ViewsRead read;
};

}  // namespace message

class TaskViewReader {
 public:
  /// The operators must outlive all calls of answer().
  void find_views(const std::vector<TaskNode>& nodes);

  void on_stored(CheckpointId checkpoint, const StateChunk& chunk);
  void on_snapshot_done(CheckpointId checkpoint);
  void on_complete(CheckpointId checkpoint);

  /// Without the fields that say which task this is.
  wire::TaskViews answer(const wire::ReadViews& wanted);

 private:
  std::vector<KeptView*> views_;
  std::vector<CheckpointId> aligned_;
  CheckpointId overtaken_ = 0;  // the newest with rows in flight
  CheckpointId complete_ = 0;
};

}  // namespace weir

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::ReadViews)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::ViewsRead)
