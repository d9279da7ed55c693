// The tasks of one attempt of a simulated job, and the channels between them.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <random>
#include <string>
#include <variant>
#include <vector>

#include <weir/coordination/restore.hpp>
#include <weir/dataflow/alignment_limit.hpp>
#include <weir/dataflow/task.hpp>
#include <weir/graph/plan.hpp>

namespace weir::sim {

/// What the coordinator tells a task.
struct Complete { CheckpointId checkpoint; };
struct Abandon { CheckpointId checkpoint; };
struct Release {
  CheckpointId checkpoint;
};
using Order = std::variant<Barrier, Complete, Abandon, Release>;

/// What tasks tell the rest of the job.
class JobSide {
 public:
  virtual ~JobSide() = default;
  virtual void on_store(std::uint32_t task, CheckpointId checkpoint, std::uint32_t node, StateChunk chunk) = 0;
  virtual void on_snapshot_done(std::uint32_t task, CheckpointId checkpoint, SnapshotMode mode) = 0;
  virtual void on_completed(std::uint32_t task, CheckpointId checkpoint) = 0;
};

struct AttemptOptions {
  CreditOptions credit;
  Duration alignment_limit = kDefaultAlignmentLimit;
  bool isolating = false;
  std::shared_ptr<StateDisk> disk = {};  // owned with the tasks; null: state stays in memory
  bool combines = false;                 // most attempts have combiners on all edges that can, with a random placement
};

/// Whether slow tasks run like all others, for once.
enum class Hurry { No, Yes };

class SimCombiner;
class SimTask;

/// Owns the tasks; refers to the plan, the clock and the random numbers of the job.
class Attempt {
 public:
  /// `before`: the attempt that it is to take over from, which lives until start(); or null.
  Attempt(const Plan& plan, const AttemptOptions& options, Attempt* before, JobSide& job, const ProcessingTime& clock,
          std::mt19937_64& random);
  ~Attempt();

  /// A round of copying, piece by piece.
  void follow(std::vector<std::vector<RestoredTask>> pieces);
  /// Returns how many tasks of the attempt before have stayed.
  std::size_t start(std::vector<RestoredTask> restored);

  /// Each of these does one thing of its kind, chosen at random; false when there is none to do.
  bool deliver_something();
  bool run_something(Hurry hurry);
  bool tick_something();

  void order(std::uint32_t task, Order order);
  void order_all(const Order& each);

  bool all_finished() const;
  /// The number of elements that have been sent to tasks and not yet delivered.
  std::size_t in_transit() const;
  /// When the next task wants to be woken.
  std::optional<ProcessingTime> next_alarm() const;
  /// What every task waits for, for people.
  std::string describe() const;

 private:
  friend class SimCombiner;
  friend class SimTask;

  void send(const ChannelEnd& to, Element element);
  void grant(const ChannelEnd& to, const Grant& grant);

  const Plan& plan_;
  AttemptOptions options_;
  JobSide& job_;
  const ProcessingTime& clock_;
  std::mt19937_64& random_;
  Attempt* before_;
  std::vector<std::optional<std::uint32_t>> stays_;  // of each task its number there
  std::vector<std::unique_ptr<SimTask>> tasks_;
  Wiring wiring_;
  std::vector<std::unique_ptr<SimCombiner>> combiners_;
};

}  // namespace weir::sim
