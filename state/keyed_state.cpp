#include <weir/state/keyed_state.hpp>

namespace weir {

KeyedState::KeyedState(OperatorState& state, std::function<ProcessingTime()> clock) : context_(state, std::move(clock)) {}

void KeyedState::opened(const Schema& key) {
  if (cells_.empty()) return;
  const std::string shape = key_shape(key);
  if (const auto before = context_.state().label("~key", shape)) {
    throw Failure("operator '" + context_.state().scope().operator_name + "' was keyed by " + *before + " and is now keyed by " + shape +
                  ": its state cannot be restored; give it another name to start anew");
  }
}

}  // namespace weir
