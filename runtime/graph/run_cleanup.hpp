// A source may create something on a server that only its checkpoints refer to, such as a replication slot with a generated name. If the
// checkpoints are temporary, it must be removed with them. A task cannot do that, because it does not know whether it will be restarted.
#pragma once

#include <mutex>
#include <utility>

#include <weir/graph/job_graph.hpp>

namespace weir {

class LogRetention;

/// Owned by the factory of an operator, by its tasks, and by a TemporaryRun. Any thread.
class RunCleanup {
 public:
  /// Returns false, and discards the action, if the job can be resumed after this run. The action must not throw.
  bool add(std::function<void()> action) {
    const std::scoped_lock lock(mutex_);
    if (is_temporary_) actions_.push_back(std::move(action));
    return is_temporary_;
  }

 private:
  friend class TemporaryRun;

  std::mutex mutex_;
  bool is_temporary_ = false;
  std::vector<std::function<void()>> actions_;
};

/// The GraphNode::make of an operator that uses a RunCleanup.
struct FactoryWithCleanup {
  OperatorFactory make;
  std::shared_ptr<RunCleanup> cleanup;
  std::shared_ptr<LogRetention> retention = {};  // if a backfill can borrow it; log_retention.hpp names its owners
  /// Drops a slot of a job that has ended for good (generated_slots.hpp), if this source's database has it. Throws Failure.
  std::function<void(const std::string& slot)> drop_generated = {};

  std::unique_ptr<Operator> operator()() const { return make(); }
};

/// Spans a run that leaves no checkpoint or savepoint. It must be created before the tasks, and destroyed after them.
class TemporaryRun {
 public:
  explicit TemporaryRun(const JobGraph& graph) {
    for (const GraphNode& node : graph.nodes) {
      if (const auto* factory = node.make.target<FactoryWithCleanup>()) cleanups_.emplace_back(factory->cleanup)->is_temporary_ = true;
    }
  }
  ~TemporaryRun() {
    for (const auto& cleanup : cleanups_) {
      cleanup->is_temporary_ = false;
      for (const auto& action : std::exchange(cleanup->actions_, {})) action();
    }
  }
  TemporaryRun(const TemporaryRun&) = delete;
  TemporaryRun& operator=(const TemporaryRun&) = delete;

 private:
  std::vector<std::shared_ptr<RunCleanup>> cleanups_;
};

}  // namespace weir
