// The user's actor to which a sink or an asynchronous step sends its requests. Copies refer to the same target. Thread-safe.
#pragma once

#include <functional>

#include <caf/actor_system.hpp>
#include <caf/event_based_actor.hpp>

#include <weir/base/result.hpp>
#include <weir/base/time.hpp>

namespace weir {

class ActorTarget {
 public:
  using Lookup = std::function<caf::actor()>;
  static constexpr Duration kTimeout{30'000};

  /// `actor` is a typed or untyped handle. The system must outlive the job.
  template <class Handle>
    requires requires(Handle actor) { actor.address(); }
  ActorTarget(caf::actor_system& system, const Handle& actor, Duration timeout = kTimeout)
      : ActorTarget(system, Lookup([handle = caf::actor_cast<caf::actor>(actor)] { return handle; }), timeout) {}
  /// `lookup` is called before the first request and after each failed one, so it can find a successor or connect again. It runs on a
  /// thread of the job, and may block, throw or return null.
  ActorTarget(caf::actor_system& system, Lookup lookup, Duration timeout = kTimeout);

  struct Request {
    caf::message message;
    caf::message_handler accept;  // of the reply
    /// Called if the actor returns an error or the wrong type, has ended, cannot be reached or does not reply in time.
    std::function<void(const std::string& reason)> fail;
  };
  void send(Request request) const;
  /// Waits for an empty reply. Throws Failure.
  void call(caf::message message) const;

 private:
  struct Shared;
  class Requester;
  std::shared_ptr<Shared> shared_;  // by the copies, and with pending requests
};

}  // namespace weir
