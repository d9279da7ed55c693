#include <weir/actors/stand_in.hpp>

#include <mutex>
#include <system_error>
#include <thread>

#include <caf/actor_system.hpp>
#include <caf/execution_unit.hpp>
#include <caf/policy/work_sharing.hpp>
#include <caf/scheduler/coordinator.hpp>

namespace weir {

using Scheduler = caf::scheduler::coordinator<caf::policy::work_sharing>;

class StandIn::Unit final : public caf::execution_unit {
 public:
  explicit Unit(Scheduler& scheduler) : execution_unit(&scheduler.system()), scheduler_(scheduler) {}

  void exec_later(caf::resumable* actor) override { system().scheduler().enqueue(actor); }

  void run() {
    while (caf::resumable* actor = next()) {
      if (actor->resume(this, scheduler_.max_throughput()) == caf::resumable::resume_later) exec_later(actor);
      else intrusive_ptr_release(actor);
    }
  }

  void stop() {
    const std::lock_guard lock(scheduler_.data().lock);
    stopped_ = true;
    scheduler_.data().cv.notify_all();
  }

 private:
  caf::resumable* next() {
    auto& shared = scheduler_.data();
    std::unique_lock lock(shared.lock);
    shared.cv.wait(lock, [&] { return stopped_ || !shared.queue.empty(); });
    if (stopped_) return nullptr;
    caf::resumable* actor = shared.queue.front();
    shared.queue.pop_front();
    return actor;
  }

  Scheduler& scheduler_;
  bool stopped_ = false;  // guarded by the scheduler's lock
};

std::unique_ptr<StandIn> StandIn::start(caf::actor_system& system) {
  auto* scheduler = dynamic_cast<Scheduler*>(&system.scheduler());
  if (scheduler == nullptr) return nullptr;
  auto unit = std::make_shared<Unit>(*scheduler);
  system.inc_detached_threads();  // the system waits for it before it goes
  try {
    std::thread([unit, &system] {
      unit->run();
      system.dec_detached_threads();
    }).detach();
  } catch (const std::system_error&) {
    system.dec_detached_threads();
    return nullptr;
  }
  return std::unique_ptr<StandIn>(new StandIn(std::move(unit)));
}

StandIn::~StandIn() { unit_->stop(); }

}  // namespace weir
