// Computes a list of expressions over the columns of batches, a call at a time for all rows. Equal parts are computed once. What may fail
// or is dear behind CASE, AND, OR or COALESCE is computed only for the rows that reach it, and a constant costs nothing per row. A
// result that is just a column, or a field of one, is shared and not copied.
//
// One thread: each operator makes its own. A row that cannot be computed throws PermanentFailure, with the call and its values.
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
  /// Of no expressions.
  Evaluator();
  explicit Evaluator(const Expressions& results);
  /// Computes results only for the rows for which the condition is TRUE.
  Evaluator(const Expression& condition, const Expressions& results);
  Evaluator(Evaluator&& other) noexcept;
  Evaluator& operator=(Evaluator&& other) noexcept;
  ~Evaluator();

  /// Call it in Operator::open(): NOW, PROCTIME and CURRENT_WATERMARK ask the task. Borrows the context.
  void open(const OperatorContext& task);

  /// A vector for each result, over `size` rows. Columns that no expression names may be null.
  Vectors evaluate(const Vectors& columns, std::size_t size);

  /// After evaluate() with a condition: the rows that passed it, ascending. The results have an entry for each of these.
  const RowNumbers& passed() const;
  /// evaluate() and passed() in one, for a condition without results.
  const RowNumbers& filter(const Vectors& columns, std::size_t size);

 private:
  class Program;
  std::unique_ptr<Program> program_;
};

/// The value of an expression that has no columns and does not ask the task.
Datum value_of(const Expression& expression);

}  // namespace weir::rows
