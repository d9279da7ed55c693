// What a task answers to those who read materialized views. A checkpoint whose barriers overtook rows is no cut through the views, since
// some have seen a row that is still in flight to others. So under back pressure a reader may ask all tasks of the job to wait longer for
// barriers, until the leader reports a cut.
//
// Part of the task's actor, whose thread it uses.
#pragma once

#include <optional>
#include <vector>

#include <caf/allowed_unsafe_message_type.hpp>

#include <weir/dataflow/kept_view.hpp>
#include <weir/dataflow/task_parts.hpp>
#include <weir/wire/view_messages.hpp>

namespace weir {

namespace message {

/// These three go from a worker to its tasks.
struct ReadViews {
  wire::ViewQuestion wanted;
};
struct WantCut {};
struct CutComplete {
  CheckpointId checkpoint = 0;
};
/// Back to the worker that asked.
struct ViewsRead {
  wire::ViewAnswers read;
};

}  // namespace message

class TaskViewReader {
 public:
  /// The operators must outlive all calls of on_cut() and answer().
  void find_views(const std::vector<TaskNode>& nodes);

  void on_cut(CheckpointId checkpoint);
  void on_complete(CheckpointId checkpoint);

  /// False for a while after waiting has brought no cut.
  bool begin_to_wait_for_cut(ProcessingTime now);
  /// For the next checkpoint.
  Duration alignment_limit(Duration of_job, ProcessingTime now) const;

  /// Without the fields that say which task this is.
  wire::TaskViews answer(const wire::ViewQuestion& wanted);

 private:
  std::vector<KeptView*> views_;
  CheckpointId complete_ = 0;
  std::optional<ProcessingTime> cut_wanted_since_;
};

}  // namespace weir

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::ReadViews)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::WantCut)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::CutComplete)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::ViewsRead)
