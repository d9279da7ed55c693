// Runs a whole plan in one thread, without actors: every task is real, and messages travel in queues, in order between two
// tasks and in an order drawn from the seed otherwise. A seed replays. Processing time moves when nothing else can, and now
// and then before; or, after hold_clock(), by advance() alone.
//
//   PlanRunner job(graph, {.parallelism = 2}, seed);
//   job.run();                      // until nothing can go on
//   CHECK(job.finished());          // otherwise it waits for a source, or for itself
//
// Checkpoints: trigger(), then run until checkpoint() is there; a new runner can start from it, at another parallelism.
//
// What tests of pipelines use is harness.hpp, which steps this by hand. One thread; only wakers are called from others.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <random>
#include <set>
#include <vector>

#include <weir/coordination/restore.hpp>
#include <weir/dataflow/task.hpp>

namespace weir::testing {

class PlanRunner {
 public:
  static constexpr CreditOptions kPressureEverywhere{.window = 2, .smallest_window = 1, .batch_records = 2, .smallest_batch = 1};

  PlanRunner(JobGraph graph, const PlanOptions& options, std::uint64_t seed, const StoredJob* stored = nullptr,
             const CreditOptions& credit = kPressureEverywhere);
  ~PlanRunner();

  /// Until nothing can go on, or `until` holds.
  void run(const std::function<bool()>& until = [] { return false; });
  /// A number of random moves.
  void run_moves(std::size_t moves);
  /// Tells all tasks, as from another thread, that there is something new.
  void wake_all();
  /// Blocks until another thread has called a task's waker, which the next run() passes on. False when none did within the limit.
  bool await_wake(Duration limit);

  /// From here on processing time is `now`, until advance() moves it.
  void hold_clock(ProcessingTime now);
  /// Moves the clock that is held, with a stop at every moment at which a task asked to be woken.
  void advance(Duration by);

  /// Starts a checkpoint unless one is under way.
  void trigger(Barrier::Mode mode = Barrier::Mode::Aligned);
  bool checkpoint_under_way() const { return pending_.has_value(); }
  /// The last complete one.
  const StoredJob* checkpoint() const { return complete_.get(); }
  std::unique_ptr<StoredJob> take_checkpoint() { return std::move(complete_); }
  /// Tells all tasks that the last complete checkpoint is: sinks publish what it covers. Its id.
  CheckpointId publish();
  /// Continues to count checkpoints from the one restored from, which is complete.
  void continue_from(CheckpointId checkpoint);
  /// Its rows in flight.
  std::size_t rows_in_flight() const;

  bool finished() const;
  const Plan& plan() const { return plan_; }
  Task& task(std::uint32_t number) { return *seats_[number].task; }
  std::size_t largest_queue() const { return largest_queue_; }

 private:
  class World;
  struct Wakes;
  using Message = std::function<void(Task&)>;
  struct Seat {
    std::unique_ptr<World> world;
    std::unique_ptr<Task> task;
    bool runnable = true;
    std::set<ProcessingTime> alarms = {};
  };

  bool move();
  bool advance_time();
  void deliver_wakes();
  void post(std::uint32_t from, std::uint32_t to, Message message);

  Plan plan_;
  std::mt19937_64 random_;
  ProcessingTime clock_;
  std::optional<ProcessingTime> held_until_;  // how far the clock may go by itself; empty: any time
  std::shared_ptr<Wakes> wakes_;              // with every waker that was given away
  std::vector<Seat> seats_;
  std::map<std::pair<std::uint32_t, std::uint32_t>, std::deque<Message>> mail_;  // (from, to)
  std::size_t largest_queue_ = 0;

  struct Pending {
    Barrier barrier;
    std::unique_ptr<StoredJob> stored;
    std::set<std::uint32_t> done;
  };
  CheckpointId last_checkpoint_ = 0;
  std::optional<Pending> pending_;
  std::unique_ptr<StoredJob> complete_;
};

}  // namespace weir::testing
