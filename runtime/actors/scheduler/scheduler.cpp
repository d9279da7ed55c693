#include <weir/actors/scheduler.hpp>

#include <utility>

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
    std::chrono::steady_clock::time_point turn_began;
    bool continues_turn = false;
  };

  static RunQueue& queue_of(auto* worker) { return worker->parent()->data().queue; }

  static void central_enqueue(auto* scheduler, caf::resumable* actor) { scheduler->data().queue.add(actor); }
  static void external_enqueue(auto* worker, caf::resumable* actor) { queue_of(worker).add(actor); }
  static void internal_enqueue(auto* worker, caf::resumable* actor) { queue_of(worker).hand_on(actor); }
  /// CAF ends a turn after a few messages. An actor with hundreds of channels would then need many rounds of the queue to read its credits.
  static void resume_job_later(auto* worker, caf::resumable* actor) {
    constexpr std::chrono::microseconds kShortTurn{500};
    worker->data().continues_turn = std::chrono::steady_clock::now() - worker->data().turn_began < kShortTurn;
    if (worker->data().continues_turn) queue_of(worker).put_first(actor);
    else queue_of(worker).put_back(actor);
  }
  static caf::resumable* dequeue(auto* worker) {
    caf::resumable* const actor = queue_of(worker).take();
    if (!std::exchange(worker->data().continues_turn, false)) worker->data().turn_began = std::chrono::steady_clock::now();
    return actor;
  }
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
