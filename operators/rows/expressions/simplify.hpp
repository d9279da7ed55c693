// Substituting and pushing filters leave expressions that can be said more simply. The result has the same values for all rows for which
// the original does not fail.
#pragma once

#include <span>

#include <weir/rows/expression.hpp>

namespace weir::rows {

/// Folds constants, drops the arms of CASE, COALESCE, AND and OR that cannot count, and takes fields out of ROW(…).
Expression simplify(const Expression& expression);

/// The same for the rows for which all `facts` are TRUE: under `kind = 2`, CASE WHEN kind = 0 THEN a WHEN kind = 2 THEN b END is b.
Expression simplify(const Expression& expression, std::span<const Expression> facts);

/// For a filter, to which NULL is as good as FALSE. Also takes what all arms of an OR have in common out of it, as conjuncts.
Expression simplify_condition(const Expression& condition);

/// Whether a condition cannot be TRUE when all columns from `first` up to `end` are NULL. Such a filter makes an outer join inner.
bool rejects_nulls(const Expression& condition, std::uint32_t first, std::uint32_t end);

}  // namespace weir::rows
