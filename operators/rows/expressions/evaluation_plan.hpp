// The compiled form of an Evaluator's expressions: a list of steps. Steps read and write slots, each of which holds a vector and is written
// once.
//
// A guard is a selection of rows: those of a parent guard for which one more slot passes a test. Guard 0 selects all rows. A call that may
// fail or is expensive runs under the guard of its position in the expression, and skips the other rows. If there is a filter condition,
// the step Narrow compacts all slots that are still needed to the rows that pass it.
#pragma once

#include <cstdint>
#include <vector>

#include <weir/rows/expression.hpp>

namespace weir::rows {

struct EvaluationPlan {
  using Slot = std::uint32_t;
  using GuardId = std::uint32_t;

  struct Guard {
    enum class Test : std::uint8_t { True, NotTrue, NotFalse, Null };
    GuardId within = 0;
    Slot tested = 0;
    Test test = Test::True;
  };

  struct Step {
    enum class Kind : std::uint8_t {
      Column,  // result = the input column that `call` refers to
      Field,   // result = a child of operands[0]
      Call,    // result = call(operands), under guard
      Guard,   // computes the rows of `guard` by testing operands[0]
      Narrow,  // compacts the operands to the rows of `guard`
    };
    Kind kind = Kind::Call;
    Expression call = {};
    std::vector<Slot> operands = {};
    GuardId guard = 0;
    Slot result = 0;
    std::vector<Slot> last_read = {};  // the slots that no later step needs
  };

  struct Output {
    Slot slot = 0;
    DataType type;
  };

  /// For each slot: a vector of one entry if it is a constant, otherwise null.
  Vectors constants;
  std::vector<Guard> guards = {{}};
  std::vector<Step> steps;
  std::vector<Output> outputs;
};

/// The plan has a Narrow step if there is a condition, even a TRUE one.
EvaluationPlan plan_evaluation(const Expression* condition, const Expressions& results);

}  // namespace weir::rows
