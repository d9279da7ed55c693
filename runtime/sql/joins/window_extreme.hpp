// Finds the joins that ask for the rows with the greatest or the least value of their tumbling window, by joining a stream with its own
// aggregate. Without extreme_filter.hpp such a join keeps every row of the stream.
#pragma once

#include <optional>

#include <weir/rows/extreme_filter.hpp>
#include <weir/sql/join_plan.hpp>

namespace weir::sql {

/// The filter for one side, over that side's columns. It finds one only in a plan whose equal relations are shared.
std::optional<rows::ExtremeFilterSpec> extreme_filter_of(const JoinClause& clause, const JoinPlan& plan, std::uint32_t side);

}  // namespace weir::sql
