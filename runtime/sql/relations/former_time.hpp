// A regular join, a GROUP BY or a rank sends rows whatever the watermark is, so its columns are no time attributes. Flink's temporal joins
// and its older windows go by such a column all the same, and take the rows that are behind the watermark for late.
#pragma once

#include <vector>

#include <weir/sql/relation.hpp>

namespace weir::sql {

/// The kind of time attribute that a value over the relation is, or was further down. Adds a notice at `place` if it was an event time.
TimeKind present_or_former_time(const Expression& value, const RelationPtr& relation, const Place& place, std::vector<Notice>& notices);

}  // namespace weir::sql
