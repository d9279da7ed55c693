// The states of a match under way, and where a row leads from each. Which conditions hold for the row is a bit for each variable.
//
// A state takes a row for its variable, and if that is optional also passes the row on to the next variable's first state. The first state
// behind a greedy variable does neither while that variable's condition holds. So there is no backtracking, as in Flink. A value.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include <weir/rows/match_operator.hpp>

namespace weir::rows {

class PatternAutomaton {
 public:
  using State = std::uint32_t;
  using Variables = std::uint64_t;

  static constexpr State kComplete = 0;

  struct Step {
    std::uint32_t variable = 0;  // that takes the row
    State to = kComplete;
  };

  explicit PatternAutomaton(std::span<const PatternVariable> variables);

  std::size_t size() const { return nodes_.size(); }
  State start() const { return start_; }
  /// Whose conditions steps() may look at.
  Variables asked_in(State state) const { return nodes_[state].asked; }
  /// Replaces the steps, the preferred one first.
  void steps(State from, Variables holding, std::vector<Step>& steps) const;

 private:
  static constexpr State kNowhere = 0xffffffff;

  struct Node {
    std::uint32_t variable = 0;
    State takes_to = kNowhere;
    State passes_to = kNowhere;
    Variables barred_by = 0;
    Variables asked = 0;
  };

  State add(std::uint32_t variable, State takes_to, State passes_to);
  State add_variable(std::uint32_t number, const PatternVariable& variable, State next);
  bool can_end(State state, Variables holding) const;

  std::vector<Node> nodes_;
  State start_ = kComplete;
};

}  // namespace weir::rows
