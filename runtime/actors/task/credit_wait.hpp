// One call of a user's function may emit more than memory holds, so its task must be able to wait for credit without returning to its
// actor's loop. It then takes grants out of the mailbox, out of turn, and leaves all other messages where they are.
//
// The call stays on its thread, and a stand-in does that thread's other work. A coroutine would be resumed on any thread, and break
// functions that hold a lock or use thread_local variables while they emit.
//
// Belongs to a task's actor, for the time of one message.
#pragma once

#include <memory>
#include <vector>

#include <caf/event_based_actor.hpp>

#include <weir/actors/hang_guard.hpp>
#include <weir/actors/messages.hpp>
#include <weir/actors/stand_in.hpp>

namespace weir {

class CreditWait {
 public:
  CreditWait(caf::event_based_actor* self, CallCell& call) : self_(self), call_(call), stand_in_(StandIn::start(self->system())) {}

  /// Blocks until there are grants. Empty when none came for ten seconds: the receiver may be waiting for something that follows the call,
  /// such as a barrier. Throws Failure when the actor is told to end.
  std::vector<message::Credit> next();

 private:
  std::vector<message::Credit> take_from_mailbox();

  caf::event_based_actor* self_;
  CallCell& call_;
  std::unique_ptr<StandIn> stand_in_;  // null: the task cannot wait
};

}  // namespace weir
