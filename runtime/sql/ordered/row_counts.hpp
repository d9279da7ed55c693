// The numbers of rows that a script gives: LIMIT, ROWS n PRECEDING, the offsets of LAG and of LAST.
#pragma once

#include <cstdint>
#include <string>

#include <weir/sql/expression_binder.hpp>

namespace weir::sql {

/// A greater number counts as this one, which no stream reaches. Two of them can be added.
inline constexpr std::int64_t kMostRowsCounted = std::int64_t{1} << 61;

/// A constant integer that is not negative. `what` is for the message of the SqlError: "LIMIT".
std::int64_t bind_row_count(const syntax::Expr& count, const ExpressionContext& context, const std::string& what);

}  // namespace weir::sql
