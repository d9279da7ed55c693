// ORDER BY event time: rows are buffered until the watermark reaches them, and each partition emits them in order.
#pragma once

#include <weir/sql/partitions.hpp>

namespace weir::sql {

/// The order must begin with an ascending event-time attribute.
RelationPtr sorted_by_time(const RelationPtr& input, Partitions order, const Location& location);

}  // namespace weir::sql
