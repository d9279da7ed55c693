#include <weir/actors/scheduler.hpp>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/policy/unprofiled.hpp>
#include <caf/scheduler/coordinator.hpp>

#include <weir/actors/run_queue.hpp>

namespace weir {
namespace {

// NOLINTBEGIN(readability-identifier-naming, bugprone-derived-method-shadowing-base-method): CAF gives the names
struct RunQueuePolicy : caf::policy::unprofiled {
  struct coordinator_data {
    explicit coordinator_data(caf::scheduler::abstract_coordinator*) {}
    RunQueue queue;
  };
  struct worker_data {
    explicit worker_data(caf::scheduler::abstract_coordinator*) {}
  };

  static RunQueue& queue_of(auto* worker) { return worker->parent()->data().queue; }

  static void central_enqueue(auto* scheduler, caf::resumable* actor) { scheduler->data().queue.add(actor); }
  static void external_enqueue(auto* worker, caf::resumable* actor) { queue_of(worker).add(actor); }
  static void internal_enqueue(auto* worker, caf::resumable* actor) { queue_of(worker).hand_on(actor); }
  static void resume_job_later(auto* worker, caf::resumable* actor) { queue_of(worker).put_back(actor); }
  static caf::resumable* dequeue(auto* worker) { return queue_of(worker).take(); }
  static void after_resume(auto* worker, caf::resumable* actor) { queue_of(worker).end_turn(actor); }
  static void foreach_resumable(auto* /*worker*/, auto /*visit*/) {}
  static void foreach_central_resumable(auto* scheduler, auto visit) {
    for (caf::resumable* actor : scheduler->data().queue.take_all()) visit(actor);
  }
};
// NOLINTEND(readability-identifier-naming, bugprone-derived-method-shadowing-base-method)

using Scheduler = caf::scheduler::coordinator<RunQueuePolicy>;

}  // namespace

void use_run_queue(caf::actor_system_config& config) { config.load<Scheduler>(); }

RunQueue* run_queue_of(caf::actor_system& system) {
  auto* scheduler = dynamic_cast<Scheduler*>(&system.scheduler());
  return scheduler != nullptr ? &scheduler->data().queue : nullptr;
}

}  // namespace weir
