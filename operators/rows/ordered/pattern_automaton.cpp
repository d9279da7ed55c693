#include <weir/rows/pattern_automaton.hpp>

#include <algorithm>

namespace weir::rows {

PatternAutomaton::PatternAutomaton(std::span<const PatternVariable> variables) : nodes_(1) {
  for (auto number = static_cast<std::uint32_t>(variables.size()); number-- > 0;) start_ = add_variable(number, variables[number], start_);
  for (Node& node : std::span(nodes_).subspan(1)) {
    const auto ask_along = [&](State state, bool of_takers) {
      for (; state != kNowhere && state != kComplete; state = nodes_[state].passes_to) {
        node.asked |= nodes_[state].barred_by | (of_takers ? Variables{1} << nodes_[state].variable : 0);
      }
    };
    ask_along(static_cast<State>(&node - nodes_.data()), true);
    // Whether the match can end with the row is asked only where all later variables are optional.
    for (const Node* taker = &node; taker != nodes_.data(); taker = &nodes_[taker->passes_to]) {
      if (can_end(taker->takes_to, 0)) ask_along(taker->takes_to, false);
      if (taker->passes_to == kNowhere) break;
    }
  }
}

PatternAutomaton::State PatternAutomaton::add(std::uint32_t variable, State takes_to, State passes_to) {
  nodes_.push_back({.variable = variable, .takes_to = takes_to, .passes_to = passes_to});
  return static_cast<State>(nodes_.size() - 1);
}

/// From the last row that the variable may take back to its first.
PatternAutomaton::State PatternAutomaton::add_variable(std::uint32_t number, const PatternVariable& variable, State next) {
  if (variable.is_greedy()) nodes_[next].barred_by = Variables{1} << number;
  State state = next;
  if (!variable.most) state = add(number, static_cast<State>(nodes_.size()), next);
  for (std::int64_t row = variable.most.value_or(std::max<std::int64_t>(variable.least, 1)); row > 0; --row) {
    state = add(number, state, row > variable.least ? next : kNowhere);
  }
  return state;
}

bool PatternAutomaton::can_end(State state, Variables holding) const {
  while (state != kNowhere && state != kComplete && (nodes_[state].barred_by & holding) == 0) state = nodes_[state].passes_to;
  return state == kComplete;
}

void PatternAutomaton::steps(State from, Variables holding, std::vector<Step>& steps) const {
  steps.clear();
  for (State state = from; state != kNowhere && state != kComplete; state = nodes_[state].passes_to) {
    const Node& node = nodes_[state];
    if ((node.barred_by & holding) != 0) return;
    if ((holding >> node.variable & 1U) == 0) continue;
    if (node.takes_to != kComplete) steps.push_back({node.variable, node.takes_to});
    if (can_end(node.takes_to, holding)) steps.push_back({node.variable, kComplete});
  }
}

}  // namespace weir::rows
