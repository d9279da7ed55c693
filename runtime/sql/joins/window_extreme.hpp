// Recognizes joins that select the rows with the maximum or minimum value of their tumbling window, by joining a stream with its own window
// aggregate (Nexmark query 7). Without the filter of extreme_filter.hpp such a join stores every row of the stream.
#pragma once

#include <optional>

#include <weir/rows/extreme_filter.hpp>
#include <weir/sql/join_plan.hpp>

namespace weir::sql {

/// Returns the filter for one side, over that side's columns. The pattern is found only after equal relations have been shared.
std::optional<rows::ExtremeFilterSpec> extreme_filter_of(const JoinClause& clause, const JoinPlan& plan, std::uint32_t side);

}  // namespace weir::sql
