// A semi, anti or mark join with a residual condition compares a left row with every right row of its key, which is quadratic for a hot key.
// Often a summary of those rows gives the same answer: some r.x is greater than l.y exactly if MAX(r.x) is.
#pragma once

#include <optional>

#include <weir/sql/join_plan.hpp>

namespace weir::sql {

/// Returns an equivalent join whose right side is aggregated, for batch mode. That is possible if the residual condition reads the right side
/// in a single comparison, or reads only BOOLEAN columns of it.
std::optional<JoinClause> with_few_right_rows_per_key(const JoinClause& clause);

}  // namespace weir::sql
