// A simulated machine with its clocks and its disk, and the processes that run on it. All machines share one virtual time.
#pragma once

#include <deque>
#include <list>
#include <set>

#include <weir/base/error_codes.hpp>
#include <weir/base/result.hpp>
#include <weir/coordination/cluster_node.hpp>

#include "support/simulated_time.hpp"

namespace weir::testing::cluster {

using Action = std::function<void()>;

inline Error full_disk_error() { return {"the disk is full", error_codes::kDiskFull}; }

/// Performs one request at a time, in order.
class Disk {
 public:
  enum class State : std::uint8_t { Slow, Hung, Full };

  explicit Disk(SimulatedTime& time) : time_(time) {}

  bool is_full() const { return states_.contains(State::Full); }
  void impair(State state) { states_.insert(state); }
  void repair(State state);
  /// Calls `done` when the request has had its turn. The caller of a write then checks whether the disk is full.
  void sync(Action done);
  void read(Action done);

 private:
  struct Request {
    bool syncs = false;
    Action done;
  };
  void serve();

  SimulatedTime& time_;
  std::multiset<State> states_;
  bool busy_ = false;
  std::deque<Request> queue_;
};

struct Machine {
  ClusterNodeId id = 0;
  SimulatedTime& time;
  Duration steady_offset{0};  // drawn at each boot
  Duration wall_offset{0};
  Disk log_disk{time};  // one device, on which each thread has its own queue
  Disk store_disk{time};
  Disk other_disk{time};  // for probes, bundles and the workers' state

  ProcessingTime steady_now() const { return time.now() + steady_offset; }
  std::int64_t wall_ms() const { return (time.now() + wall_offset).ms; }
};

/// The actions of a frozen process wait until it thaws, and those of an ended one are dropped. It must outlive its events.
class Process {
 public:
  explicit Process(Machine& machine) : machine_(machine) {}

  Machine& machine() const { return machine_; }
  bool ended() const { return ended_; }
  bool runs() const { return !ended_ && frozen_ == 0; }

  void run(Action action);
  void after(Duration delay, Action action);
  void every(Duration interval, Action action);
  /// Returns a callback, to be called once, that runs `action` in this process.
  Action bind(Action action);

  /// Calls nest.
  void freeze() { ++frozen_; }
  void thaw();
  void end();

 private:
  Machine& machine_;
  int frozen_ = 0;
  bool ended_ = false;
  std::list<Action> backlog_;
};

}  // namespace weir::testing::cluster
