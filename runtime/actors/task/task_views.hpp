// Serves reads of a task's materialized views. Only an aligned checkpoint (a "cut") gives a consistent snapshot of all views: in an
// unaligned one, some views have seen a row that is still in flight to others. Under backpressure, a reader can therefore ask all tasks of
// the job to wait longer for barriers, until the leader reports an aligned checkpoint.
//
// Part of the task's actor, whose thread it uses.
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include <caf/allowed_unsafe_message_type.hpp>

#include <weir/dataflow/ingest_target.hpp>
#include <weir/dataflow/kept_view.hpp>
#include <weir/dataflow/task_parts.hpp>
#include <weir/graph/plan.hpp>
#include <weir/wire/view_messages.hpp>

namespace weir {

/// Whether the tasks of a vertex hold a materialized view.
bool keeps_views(const Plan& plan, const Vertex& vertex);
/// Whether a question is for this task: it holds a view, or is the first task of the source that the question names, or may be a mirror's.
bool is_addressed(const Plan& plan, std::uint32_t task, const wire::ViewQuestion& wanted);

/// Handles a question for a source. `target` is null if the source accepts no rows by POST. `reply` may be called later, or never.
void ask_ingest_target(IngestTarget* target, const wire::ViewQuestion& wanted, const std::function<void(wire::TaskViews)>& reply);

namespace message {

/// These three go from a worker to its tasks.
struct ReadViews {
  wire::ViewQuestion wanted;
  /// Takes the answer, on the task's thread. If it is empty, the sender gets a ViewsRead.
  std::function<void(std::optional<wire::TaskViews>)> reply = {};
};
struct WantCut {};
struct CutComplete {
  CheckpointId checkpoint = 0;
};
/// The reply to the worker.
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

  /// Returns false for a while after waiting has failed to produce an aligned checkpoint.
  bool begin_to_wait_for_cut(ProcessingTime now);
  /// Returns the alignment timeout for the next checkpoint.
  Duration alignment_limit(Duration of_job, ProcessingTime now) const;

  /// The caller fills in the fields that identify the task.
  wire::TaskViews answer(const wire::ViewQuestion& wanted);
  /// For a question with `wait_ms`. There is no reply if the time runs out.
  void notify_of_cut(message::ReadViews read, ProcessingTime now);

 private:
  std::vector<std::pair<message::ReadViews, ProcessingTime>> waiting_;  // with their deadlines
  CheckpointId cut_ = 0;
  std::vector<KeptView*> views_;
  CheckpointId complete_ = 0;
  std::optional<ProcessingTime> cut_wanted_since_;
};

}  // namespace weir

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::ReadViews)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::WantCut)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::CutComplete)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::ViewsRead)
