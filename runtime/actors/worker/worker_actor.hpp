// The root of a worker process: it runs the share of one attempt at one job that was placed on its node. Everything it is told
// comes from its node's daemon, with which it lives and dies; other workers of the attempt only open links to it.
//
//   WorkerHello -> Assign: load the job and plan it -> WorkerUp
//   Deploy: read state, link up with the other workers -> ReadyToOpen
//   Open: set up tasks -> TaskReady, once all links stand
//   Go, Trigger, Complete, GiveUp go to the tasks; what they say goes to the leader
//
// When the job is changed, the worker of the next attempt is there ahead, in the same process unless the code is new:
//
//   Follow: link up, fill successors from a checkpoint -> CaughtUp        to the one before it: Retire -> Retired
//
// A worker does not try again: what goes wrong here ends the attempt, and with it this process.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include <caf/actor.hpp>
#include <caf/event_based_actor.hpp>

#include <weir/actors/actor_network.hpp>
#include <weir/actors/attempt.hpp>
#include <weir/actors/hang_guard.hpp>
#include <weir/actors/worker_exit.hpp>
#include <weir/base/clock.hpp>
#include <weir/dataflow/memory_limit.hpp>
#include <weir/graph/plan.hpp>
#include <weir/wire/control.hpp>

namespace weir {

class ViewServer;

struct WorkerOptions {
  std::uint64_t job = 0;
  std::uint64_t attempt = 0;
  caf::actor node;                  // the daemon's actor
  ActorNetwork* network = nullptr;  // outlives the actors
  const Clock* clock = nullptr;     // outlives the actors
  Duration lease{3000};             // for how long the leader's word counts that the attempt still is the job's
  Duration hang_timeout{30'000};    // for a call of the job's code; 0: none
  HangGuard::Hung hung;
  /// Loads the job's code and plans it.
  std::function<Result<std::shared_ptr<const Plan>>(const wire::Assign&)> load;
  /// The series of Weir that this code needs; empty: any.
  std::function<std::string(const wire::Assign&)> series = [](const wire::Assign&) { return std::string(); };
  /// Called once: nothing is left to do, since the daemon is gone.
  std::function<void()> ended;
  /// Says how the process should end if it is killed from now on.
  std::function<void(WorkerExit)> expect_exit = [](WorkerExit) {};
  JsonOfBatch json = nullptr;
  caf::actor door;  // of the process: worker_door.hpp

  // Of a worker that another one starts in its process.
  std::string address;  // where the door listens
  caf::actor spawned_by;
  Predecessors predecessors;
  std::shared_ptr<StateDisk> disk;  // of the process, once a job wants one; owned with its workers and tasks
  std::shared_ptr<MemoryLimit> memory = MemoryLimit::of_process();  // owned likewise
  std::shared_ptr<ViewServer> views;                                // of the process; owned with its workers
};

caf::behavior worker_actor(caf::event_based_actor* self, WorkerOptions options);

}  // namespace weir
