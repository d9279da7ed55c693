// The services of a task that only a few operators need. OperatorContext::task_services() returns them, so a context that wraps another
// forwards one function, and a new service does not change operator.hpp. The defaults describe an operator that runs without a task, as in
// a test. Call it on the task's thread.
#pragma once

#include <cstddef>
#include <cstdint>

#include <weir/dataflow/checkpoint_demand.hpp>
#include <weir/dataflow/downstream.hpp>
#include <weir/dataflow/job_services.hpp>
#include <weir/dataflow/operator.hpp>
#include <weir/dataflow/sink_feedback.hpp>

namespace weir {

struct CommitGroupSlot;
struct NodeInput;

class TaskServices {
 public:
  virtual ~TaskServices() = default;

  virtual JobServices& job() const;

  /// See checkpoint_request.hpp.
  virtual bool request_checkpoint() { return false; }
  /// For a sink, within open().
  virtual void declare_commits(SinkCommits /*commits*/) {}
  /// The job should take its next checkpoint even if no record passes, for example because a source has skipped input.
  virtual void note_change() {}
  /// True from the trigger of a savepoint or a live change until its barrier arrives. That barrier cannot overtake queued batches, so an
  /// operator that keeps its pending records in state should accept more of them meanwhile.
  virtual bool awaits_aligned_barrier() const { return false; }
  /// Whether input is acknowledged although the checkpoint is temporary, so that a sink must publish all its rows with it.
  virtual bool flushes() const { return false; }
  /// For a source.
  virtual Downstream downstream() const { return {}; }

  // Within before_snapshot().
  /// Another job may start from a savepoint while this one continues, so a savepoint must not refer to a file that is still open.
  virtual bool is_savepoint() const { return false; }
  /// See transaction_context.hpp. Always true in a job that needs no consistent checkpoints.
  virtual bool is_consistent() const { return true; }
  /// Whether a job may be restored from this checkpoint after later ones have been published.
  virtual bool may_be_replayed() const { return false; }
  /// The sink cannot publish all its rows this time, so the input is acknowledged with a later checkpoint.
  virtual void postpone_flush() {}

  // For operators that buffer rows.
  /// Returns the buffer size to use: `wanted_bytes`, or less under a memory limit. It changes as other operators claim buffers.
  virtual std::size_t buffer_limit(std::size_t wanted_bytes) { return wanted_bytes; }
  /// True if a full buffer should accept no input at all for now.
  virtual bool lacks_memory() { return false; }
  /// How the operator's first input is partitioned. Null without a plan.
  virtual const NodeInput* first_input() const { return nullptr; }
  /// Null without a task.
  virtual SinkFeedbackPtr sink_feedback() { return nullptr; }

  // For commit groups (graph/commit_groups.hpp).
  /// Null unless the operator is in one.
  virtual CommitGroupSlot* commit_group() { return nullptr; }
  /// Whether the operators that are chained to this port accept a batch now.
  virtual bool port_accepts(std::uint32_t /*port*/) { return true; }
  /// Tells these operators that their input has ended.
  virtual void end_port(std::uint32_t /*port*/, EventTime /*reached*/) {}
};

}  // namespace weir
