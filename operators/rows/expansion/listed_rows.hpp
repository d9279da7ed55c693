// VALUES: a source of rows that the plan lists. It has one split, whose position is the number of the next row.
#pragma once

#include <vector>

#include <weir/graph/job_graph.hpp>
#include <weir/rows/expression.hpp>
#include <weir/rows/row_batch.hpp>

namespace weir::rows {

/// Without a name. Each row has an expression without columns for each field, which is computed when the row is read.
GraphNode listed_rows(std::vector<Expressions> rows, RowTypePtr type);

}  // namespace weir::rows
