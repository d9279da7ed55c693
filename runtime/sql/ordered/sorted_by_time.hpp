// ORDER BY event time: rows wait for the watermark, and leave each partition in order.
#pragma once

#include <weir/sql/partitions.hpp>

namespace weir::sql {

/// The order must ascend in event time.
RelationPtr sorted_by_time(const RelationPtr& input, Partitions order, const Place& place);

}  // namespace weir::sql
