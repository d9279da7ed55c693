// Binds the row counts in a query: LIMIT, ROWS n PRECEDING, and the offsets of LAG and LAST.
#pragma once

#include <cstdint>
#include <string>

#include <weir/sql/expression_binder.hpp>

namespace weir::sql {

/// Larger counts are clamped to this one, which no stream reaches. The sum of two counts cannot overflow.
inline constexpr std::int64_t kMostRowsCounted = std::int64_t{1} << 61;

/// Binds a constant non-negative integer. `what` names it in the SqlError, such as "LIMIT".
std::int64_t bind_row_count(const syntax::Expr& count, const ExpressionContext& context, const std::string& what);

}  // namespace weir::sql
