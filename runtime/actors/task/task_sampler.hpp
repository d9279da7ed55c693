// A sampling profiler that finds which operator of a chain uses its task's time, and whether it computes or blocks, even within one long
// call. A thread samples the running tasks of an attempt about fifty times a second, and reads the state of their threads from the system.
// Processor time alone is not enough: on an overloaded machine, code that computes would look like code that blocks.
#pragma once

#include <cstdint>
#include <future>
#include <map>
#include <memory>
#include <thread>
#include <vector>

#include <weir/actors/job_board.hpp>

namespace weir {

class TaskSampler {
 public:
  /// `here` says for each task of the board whether it runs in this process.
  TaskSampler(std::shared_ptr<JobBoard> board, const std::vector<bool>& here);
  ~TaskSampler();
  TaskSampler(const TaskSampler&) = delete;
  TaskSampler& operator=(const TaskSampler&) = delete;

 private:
  /// The recent share of a thread's runnable time that it spent waiting for a processor.
  struct Contention {
    std::uint64_t ran_ns = 0;  // both times as the system last reported them
    std::uint64_t waited_ns = 0;
    std::uint64_t round = 0;  // the round of that report
    double share = 0;
  };

  void loop();
  /// Returns false if the task is not running.
  bool sample(TaskCell& cell);
  double share_without_core(int thread);

  const std::shared_ptr<JobBoard> board_;  // shared with the tasks and the job's monitors
  std::vector<std::uint32_t> tasks_;
  std::map<int, Contention> threads_;
  std::uint64_t round_ = 0;
  std::promise<void> stop_;
  std::future<void> stopped_ = stop_.get_future();
  std::thread thread_;
};

}  // namespace weir
