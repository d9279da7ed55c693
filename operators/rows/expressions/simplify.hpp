// Simplifies the expressions that substitution and filter pushdown leave. The result has the same value for every row on which the original
// does not fail.
#pragma once

#include <span>

#include <weir/rows/expression.hpp>

namespace weir::rows {

/// Folds constants, removes unreachable branches of CASE, COALESCE, AND and OR, and resolves field accesses of ROW(…).
Expression simplify(const Expression& expression);

/// The same, assuming that all `facts` are TRUE: given `kind = 2`, CASE WHEN kind = 0 THEN a WHEN kind = 2 THEN b END becomes b.
Expression simplify(const Expression& expression, std::span<const Expression> assumptions);

/// Simplifies a filter condition, for which NULL is equivalent to FALSE. Also factors out the conjuncts that all branches of an OR share.
Expression simplify_condition(const Expression& condition);

/// Whether a condition cannot be TRUE when all columns from `first` up to `end` are NULL. Such a filter makes an outer join inner.
bool rejects_nulls(const Expression& condition, std::uint32_t first, std::uint32_t end);

}  // namespace weir::rows
