// Evaluates a list of expressions over the columns of batches, one call at a time for all rows (vectorized evaluation). Common
// subexpressions are computed once. A call behind CASE, AND, OR or COALESCE that may fail or is expensive is computed only for the rows
// that reach it, and a constant costs nothing per row. A result that is a plain column, or a field of one, is shared and not copied.
//
// Not thread-safe: each operator creates its own. A row that cannot be evaluated throws PermanentFailure with the call and its values.
#pragma once

#include <cstddef>
#include <memory>

#include <weir/rows/expression.hpp>

namespace weir {
class OperatorContext;
}

namespace weir::rows {

class Evaluator {
 public:
  /// An evaluator without expressions.
  Evaluator();
  explicit Evaluator(const Expressions& results);
  /// Computes results only for the rows for which the condition is TRUE.
  Evaluator(const Expression& condition, const Expressions& results);
  Evaluator(Evaluator&& other) noexcept;
  Evaluator& operator=(Evaluator&& other) noexcept;
  ~Evaluator();

  /// Call it in Operator::open(), since NOW, PROCTIME and CURRENT_WATERMARK query the task. The context must outlive the evaluator.
  void open(const OperatorContext& task);
  /// Tells user-defined table functions that the input has ended. Throws Failure.
  void finish();

  /// Returns one vector per result, over `size` rows. Columns that no expression uses may be null.
  Vectors evaluate(const Vectors& columns, std::size_t size);

  /// After evaluate() with a condition: the rows that passed it, ascending. The results have an entry for each of these.
  const RowNumbers& passed() const;
  /// Combines evaluate() and passed(), for a condition without results.
  const RowNumbers& filter(const Vectors& columns, std::size_t size);

 private:
  class Program;
  std::unique_ptr<Program> program_;
};

/// Evaluates an expression that has no columns and does not query the task.
Datum value_of(const Expression& expression);

}  // namespace weir::rows
