// A task knows neither actors nor clocks, so all its effects go through this interface. The task actor and the simulator implement it.
#pragma once

#include <weir/dataflow/credit.hpp>
#include <weir/dataflow/job_services.hpp>
#include <weir/dataflow/operator.hpp>

namespace weir {

class TaskEnvironment : public JobServices {
 public:
  virtual void send(std::uint32_t edge, std::uint32_t channel, Element element) = 0;
  virtual void grant(std::uint32_t channel, const Grant& grant) = 0;
  /// In the middle of an operator's call that emits very much: blocks until it has called on_grant(). False when it cannot wait any
  /// longer; the results then wait in memory.
  virtual bool await_credit() { return false; }
  virtual void store(CheckpointId checkpoint, std::uint32_t node, StateChunk chunk) = 0;
  /// Whether more may be stored now; if not, the task is run again when that has changed. Frozen state waits meanwhile; what
  /// was recorded of channels is stored all the same.
  virtual bool may_store() const { return true; }
  virtual void snapshot_done(CheckpointId checkpoint, SnapshotMode mode) = 0;
  /// False if the environment cannot start a checkpoint.
  virtual bool request_checkpoint() { return false; }
  /// Whether the job uploads its checkpoints.
  virtual bool has_uploads() const { return false; }
  /// Names the operator that is being opened, or none. If that fails in the constructor, there is no task to ask for its position.
  virtual void note_opening(const std::string& /*operator_name*/) {}
  virtual void finished() = 0;
  virtual ProcessingTime now() const = 0;
  /// A steady reading in nanoseconds, for measuring only.
  virtual std::int64_t ticks_ns() const = 0;
  /// The ticks since the previous call in which the thread was ready to run, but had no processor.
  virtual std::int64_t take_preempted_ns(std::int64_t /*now_ns*/) { return 0; }
  virtual void wake_at(ProcessingTime time) = 0;
  virtual Waker waker() = 0;
};

}  // namespace weir
