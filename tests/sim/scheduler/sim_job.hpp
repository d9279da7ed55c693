// One job in one thread: real tasks, a real plan, the real checkpoint coordinator and restore, and a scheduler that a seed
// drives. Messages arrive late and interleaved in any order, first in first out on each channel; the clock jumps;
// checkpoints start, are given up, overtake; everything is killed and restored, at the same parallelism or another.
//
// A task runs only when something happened to it, as its actor would, so that a lost wake-up shows as a standstill.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <optional>
#include <random>
#include <string>
#include <vector>

#include "sim/scheduler/sim_tasks.hpp"

namespace weir::sim {

/// Operators belong to one of up to three classes, each with a parallelism. The first is the job's default.
using Parallelism = std::array<std::uint32_t, 3>;

/// A change of the job's input in virtual time, such as a new file.
struct Arrival {
  enum class Since : std::uint8_t {
    Previous,  // the previous arrival, or the start
    CaughtUp,  // the completion of a checkpoint that began after the job had caught up with all earlier arrivals
  };
  Duration delay{0};
  Since since = Since::Previous;
  std::function<void()> happen;
};

/// What a simulation runs.
struct Workload {
  /// Called for each attempt and each live change.
  std::function<JobGraph(const Parallelism&)> graph;
  /// Called when a checkpoint is complete, before any task learns of it.
  std::function<void(CheckpointId)> on_complete = [](CheckpointId) {};
  /// Whether a result depends on the order of a key's records, which a rescale does not keep for records in flight.
  std::function<bool()> order_matters = [] { return false; };
  std::vector<Arrival> arrivals = {};
  /// Set for unbounded input. The job has caught up when it has only waited for timers for so long, and is stopped when it has caught up
  /// with the last arrival.
  std::optional<Duration> catch_up_time = {};
};

/// How a job is configured and disturbed. The defaults leave it undisturbed.
struct Schedule {
  enum class State : std::uint8_t { InMemory, OnDisk };

  /// With small batches, checkpoints, kills and live changes.
  static Schedule random(std::mt19937_64& random);

  std::uint32_t key_groups = kDefaultKeyGroups;
  AttemptOptions attempt = {};
  State state = State::InMemory;
  bool packing = false;  // whether chunks of state are packed and unpacked on their way to the store
  Parallelism parallelism{1, 1, 1};
  std::size_t parallelism_classes = 3;  // that the workload uses
  std::size_t most_parallelism = 4;
  std::size_t checkpoints = 0;       // beside those of stops and changes
  std::size_t checkpoint_every = 1;  // the greater, the rarer are checkpoints and changes
  std::size_t kills = 0;
  std::size_t stops = 0;       // each with a final checkpoint, from which the job is resumed
  std::size_t kill_every = 1;  // steps between two kills, or two stops, on average
  std::size_t changes = 0;
};

struct SimResult {
  std::string fault;    // empty: the job has ended without a failure
  std::string history;  // a line for each attempt, checkpoint and arrival, and the last plan
  std::uint64_t steps = 0;
  std::uint64_t checkpoints = 0;
  std::uint64_t in_flight = 0;  // chunks of channel state in complete checkpoints
  std::uint64_t kills = 0;
  std::uint64_t stops = 0;
  std::uint64_t rescaled = 0;
  std::uint64_t changes = 0;             // while it ran
  std::uint64_t overtaking_changes = 0;  // whose switch left elements in flight
  std::uint64_t stayed = 0;              // tasks, through a change
  std::uint64_t inherited = 0;           // parts in complete checkpoints that a task with other key groups had stored
  std::uint64_t results = 0;             // records that sinks published; set by the caller

  /// Adds the counts of another run.
  void add(const SimResult& other);
};

/// Never throws: what the engine throws is a fault.
SimResult simulate(const Workload& workload, const Schedule& schedule, std::mt19937_64& random);

}  // namespace weir::sim
