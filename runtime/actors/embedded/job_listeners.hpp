// The listeners (graph/job_listener.hpp) of all plans that a standalone job has been given. Thread-safe.
#pragma once

#include <mutex>

#include <weir/graph/job_graph.hpp>

namespace weir {

class JobListeners {
 public:
  explicit JobListeners(std::function<void(const std::string&)> warn) : warn_(std::move(warn)) {}
  ~JobListeners() { end("the job could not start"); }
  JobListeners(const JobListeners&) = delete;
  JobListeners& operator=(const JobListeners&) = delete;

  /// Starts those that are new. Throws their Failure.
  void start(const JobGraph& graph);
  void end(const std::string& reason);

 private:
  std::function<void(const std::string&)> warn_;
  std::mutex mutex_;
  std::vector<std::pair<std::string, std::shared_ptr<JobListener>>> started_;  // shared with the graphs
  bool has_ended_ = false;
};

/// Tells the listeners that only `before` has.
void notify_removed_listeners(const JobGraph& before, const JobGraph& after);

/// Calls `ready` once all listeners of the graph are ready for a stop.
void prepare_listeners_for_stop(const JobGraph& graph, const std::function<void()>& ready);

}  // namespace weir
