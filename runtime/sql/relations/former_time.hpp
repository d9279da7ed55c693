// A regular join, a GROUP BY or a Top-N emits rows regardless of the watermark, so its columns are not time attributes. Flink's temporal
// joins and group windows accept such a column anyway, and treat rows behind the watermark as late.
#pragma once

#include <vector>

#include <weir/sql/relation.hpp>

namespace weir::sql {

/// Returns the kind of time attribute that `value` is, or was further down in the plan. Adds a notice at `location` for a former event time.
TimeKind present_or_former_time(const Expression& value, const RelationPtr& relation, const Location& location,
                                std::vector<Notice>& notices);

}  // namespace weir::sql
