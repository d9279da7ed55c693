// Keeps a worker process from affecting other systems after its attempt has ended. The kernel takes every step, so the fence also holds
// while the daemon or the worker is frozen, and while tasks are stuck in calls:
//
//   1. A timer on CLOCK_BOOTTIME sends SIGKILL at the lease deadline. A thread moves the timer when the daemon renews the lease.
//   2. The worker's death kills its Python and Java processes (worker_children.hpp).
//   3. The connections of these processes are reset, which discards their unsent data (socket_guard/main.cpp).
//
// A resource, of which a process has one; any thread.
#pragma once

#include <weir/actors/worker_exit.hpp>
#include <weir/node/worker_children.hpp>

namespace weir {

class WorkerFence {
 public:
  /// Does nothing if the daemon has passed no lease, as one of release 0.21. Throws Failure.
  WorkerFence();
  /// The lease stays in force.
  ~WorkerFence() { expect(WorkerExit::Clean); }
  WorkerFence(const WorkerFence&) = delete;
  WorkerFence& operator=(const WorkerFence&) = delete;

  /// A clean exit skips steps 2 and 3.
  void expect(WorkerExit exit) const;

 private:
  GroupKillPipe children_;
};

}  // namespace weir
