// The steps by which an Evaluator computes its expressions. Steps read and write slots, each of which holds a vector and is written once.
//
// A guard is the set of rows that have got past some conditions: those of another guard for which one more slot passes a test. Guard 0
// has all rows. A call that may fail or is dear runs under the guard of its place in the expression, and skips the other rows. With a
// condition, the step Narrow cuts all slots that are still needed down to the rows of the condition's guard.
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
      Column,  // result = the column that `call` is
      Field,   // result = a child of operands[0]
      Call,    // result = call(operands), under guard
      Guard,   // finds the rows of guard; operands[0] is what it tests
      Narrow,  // gathers operands, by guard
    };
    Kind kind = Kind::Call;
    Expression call = {};
    std::vector<Slot> operands = {};
    GuardId guard = 0;
    Slot result = 0;
    std::vector<Slot> last_read = {};  // what no later step needs
  };

  struct Output {
    Slot slot = 0;
    DataType type;
  };

  /// For each slot: its one entry if it is a constant, else null.
  Vectors constants;
  std::vector<Guard> guards = {{}};
  std::vector<Step> steps;
  std::vector<Output> outputs;
};

/// With a step Narrow if there is a condition, even one that is TRUE.
EvaluationPlan plan_evaluation(const Expression* condition, const Expressions& results);

}  // namespace weir::rows
