// The rows of the input that currently satisfy a comparison with the clock. See rows/temporal_filter.hpp.
#pragma once

#include <weir/rows/temporal_filter.hpp>
#include <weir/sql/relation.hpp>

namespace weir::sql {

struct TemporalCondition {
  std::uint32_t column = 0;
  rows::TemporalFilterSpec::Test test = rows::TemporalFilterSpec::Test::Greater;
  Expression bound = {};  // must not decrease as time passes
};

RelationPtr filtered_by_clock(const RelationPtr& input, TemporalCondition condition, const Location& location);

/// Its result depends on the current time, but not on when its rows have arrived. A backfill can therefore compute it again.
bool is_filter_by_clock(const Relation& relation);

}  // namespace weir::sql
