#include <weir/actors/worker_runtime.hpp>

#include <cstdlib>
#include <future>
#include <iostream>
#include <mutex>

#include <caf/all.hpp>

#include <weir/actors/actor_process.hpp>
#include <weir/actors/worker_actor.hpp>
#include <weir/actors/worker_door.hpp>
#include <weir/base/clock.hpp>
#include <weir/coordination/membership.hpp>

namespace weir {

Result<void> run_worker(WorkerRuntimeOptions options) {
  const SystemClock clock;
  ActorProcessConfig config(options.process);
  caf::actor_system system(config);
  ActorNetwork network(system, options.process, [](const std::string& line) { std::cerr << line + '\n'; });
  auto node = network.connect(options.node);
  if (!node) return node.error();
  std::promise<void> ended;
  std::once_flag once;
  WorkerOptions worker;
  worker.job = options.job;
  worker.attempt = options.attempt;
  worker.node = std::move(*node);
  worker.network = &network;
  worker.clock = &clock;
  worker.lease = lease({.timeout = options.process.connection_timeout}, options.process.heartbeat);
  worker.hang_timeout = options.hang_timeout;
  worker.hung = std::move(options.hung);
  worker.load = std::move(options.load);
  if (options.series) worker.series = std::move(options.series);
  worker.expect_exit = std::move(options.expect_exit);
  worker.json = options.json;
  // CAF 0.17 dereferences a null pointer when it spawns a function without arguments.
  worker.door = system.spawn([](caf::event_based_actor* self, int /*unused*/) { return worker_door(self); }, 0);
  worker.ended = [&] { std::call_once(once, [&] { ended.set_value(); }); };
  system.spawn(worker_actor, std::move(worker));
  ended.get_future().wait();
  // What its tasks are at is of no use to anyone, and waiting for them could take for ever.
  std::_Exit(0);
}

}  // namespace weir
