#include <weir/actors/stand_in.hpp>

#include <system_error>
#include <thread>

#include <caf/actor_system.hpp>
#include <caf/execution_unit.hpp>
#include <caf/resumable.hpp>
#include <caf/scheduler/abstract_coordinator.hpp>

#include <weir/actors/run_queue.hpp>
#include <weir/actors/scheduler.hpp>

namespace weir {

class StandIn::Unit final : public caf::execution_unit {
 public:
  Unit(caf::actor_system& system, RunQueue& queue) : execution_unit(&system), queue_(queue) { queue_.open(place_); }

  void exec_later(caf::resumable* actor) override { queue_.add(actor); }

  void run() {
    while (caf::resumable* actor = queue_.take(place_)) {
      const auto result = actor->resume(this, system().scheduler().max_throughput());
      queue_.end_turn(actor);
      if (result == caf::resumable::resume_later) exec_later(actor);
      else intrusive_ptr_release(actor);
    }
  }

  void stop() { queue_.close(place_); }

 private:
  RunQueue& queue_;
  RunQueue::StandInPlace place_;
};

std::unique_ptr<StandIn> StandIn::start(caf::actor_system& system) {
  RunQueue* const queue = run_queue_of(system);
  if (queue == nullptr) return nullptr;
  auto unit = std::make_shared<Unit>(system, *queue);
  system.inc_detached_threads();  // the system waits for it before it goes
  try {
    std::thread([unit, &system] {
      system.thread_started();
      unit->run();
      system.dec_detached_threads();
    }).detach();
  } catch (const std::system_error&) {
    unit->stop();
    system.dec_detached_threads();
    return nullptr;
  }
  return std::unique_ptr<StandIn>(new StandIn(std::move(unit)));
}

StandIn::~StandIn() { unit_->stop(); }

}  // namespace weir
