// An actor that waits in the middle of a call keeps one of the scheduler's threads, and the actor it waits for may need that very thread.
// While a StandIn lives, one more thread runs the system's actors. A resource.
#pragma once

#include <memory>

#include <caf/fwd.hpp>

namespace weir {

class StandIn {
 public:
  /// Null when the operating system refuses a thread, or the scheduler has no RunQueue.
  static std::unique_ptr<StandIn> start(caf::actor_system& system);
  /// Returns at once; the thread ends after the turn of the actor it runs.
  ~StandIn();
  StandIn(const StandIn&) = delete;
  StandIn& operator=(const StandIn&) = delete;

 private:
  class Unit;
  explicit StandIn(std::shared_ptr<Unit> unit) : unit_(std::move(unit)) {}

  std::shared_ptr<Unit> unit_;  // owned with the thread
};

}  // namespace weir
