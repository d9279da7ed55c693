// A job in virtual time, for what must be over within a limit: real tasks, the real supervisor and the real driver of changes. Each task has
// a thread to itself, a message takes a tenth of a millisecond and a disk ten. Nothing else takes time, unless a function says so by
// VirtualTime::spend(). Every run is the same.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>

#include <weir/coordination/change_driver.hpp>

#include "sim/ledger.hpp"
#include "sim/scheduler/sim_store.hpp"

namespace weir::sim {

/// The time as whoever runs at the moment sees it.
struct VirtualTime {
  std::chrono::nanoseconds now{0};

  void spend(std::chrono::nanoseconds time) { now += time; }
  Duration elapsed() const { return std::chrono::duration_cast<Duration>(now); }
};

/// Its functions throw when the job stands still, or takes an hour.
class TimedJob final : private ChangeEnvironment {
 public:
  /// Starts the job, with a checkpoint every two seconds. Time and ledger outlive it.
  TimedJob(JobGraph graph, std::uint32_t parallelism, VirtualTime& time, Ledger& ledger);
  ~TimedJob() override;

  void run_for(Duration time);
  void run_to_end();
  /// These three return how long it took. An upgrade is to the same code.
  Duration rescale(std::uint32_t parallelism) { return change(parallelism, {.name = "the rescale"}); }
  Duration upgrade() { return change(plan_->options.parallelism, {.name = "the upgrade", .new_code = true}); }
  Duration stop();
  /// Of a job that has stopped: it goes on from its last checkpoint.
  void resume();

  /// The longest of each since the last call.
  Duration take_longest_checkpoint() { return std::exchange(longest_checkpoint_, {}); }
  Duration take_longest_turn() { return std::exchange(longest_turn_, {}); }

 private:
  class Seat;
  using Seats = std::vector<std::shared_ptr<Seat>>;  // shared with the events that are on their way to them

  Result<std::uint64_t> prepare(Handover::Copying copying) override;
  void copy(const Manifest& checkpoint) override;
  void drop() override { successors_.clear(); }
  void release(CheckpointId hold) override;
  std::vector<OperatorFigures> operators() const override { return {}; }
  void warn(const std::string& text) override { ledger_.faults.push_back(text); }
  void entered(const std::string&) override {}
  void undone(const std::string& why, const SharedErrorDetails& /*failure*/) override { ledger_.faults.push_back(why); }

  Duration change(std::uint32_t parallelism, const WantedChange& wanted);
  std::vector<std::optional<std::uint32_t>> staying() const;
  ProcessingTime now() const { return {time_.elapsed().count()}; }
  void after(std::chrono::nanoseconds delay, std::function<void()> event);
  /// The same for what the supervisor or the driver is to hear.
  void tell_after(std::chrono::nanoseconds delay, std::function<void()> event);
  void tell_tasks(const std::function<void(Seat&)>& message);
  void run_until(const std::function<bool()>& done);
  void carry_out(const JobEffect& effect);
  void begin();
  void commit(const Manifest& manifest);

  JobGraph graph_;
  VirtualTime& time_;
  Ledger& ledger_;
  std::vector<std::unique_ptr<Plan>> plans_;  // the last one is wanted
  const Plan* plan_;                          // that runs
  std::optional<JobSupervisor> supervisor_;
  std::optional<ChangeDriver> change_;
  SimStore store_;
  std::optional<Manifest> newest_;
  CopyRounds rounds_;
  Seats seats_;
  Seats successors_;  // null where a task stays
  std::multimap<std::chrono::nanoseconds, std::function<void()>> events_;
  std::optional<ProcessingTime> alarm_;
  Duration longest_checkpoint_{0};
  Duration longest_turn_{0};
};

}  // namespace weir::sim
