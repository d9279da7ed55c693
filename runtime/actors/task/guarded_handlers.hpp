// Makes CAF handlers of the member functions of an actor's state. Each call goes through the state's guarded(), its one catch site.
// The handlers own the state, so it lives as long as the actor.
#pragma once

#include <memory>

#include <caf/message_handler.hpp>

namespace weir {

template <class State, class Message>
auto guarded_handler(const std::shared_ptr<State>& state, void (State::*on)(const Message&)) {
  return [state, on](const Message& message) { state->guarded([&] { ((*state).*on)(message); }); };
}

template <class State, class... Message>
caf::message_handler guarded_handlers(const std::shared_ptr<State>& state, void (State::*... on)(const Message&)) {
  return {guarded_handler(state, on)...};
}

}  // namespace weir
