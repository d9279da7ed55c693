// VALUES: a source of rows that are listed in the plan. It has one split, whose position is the index of the next row.
#pragma once

#include <vector>

#include <weir/graph/job_graph.hpp>
#include <weir/rows/expression.hpp>
#include <weir/rows/row_batch.hpp>

namespace weir::rows {

/// Returns an unnamed node. Each row has one expression without column references per field, which is evaluated when the row is read.
GraphNode listed_rows(std::vector<Expressions> rows, RowTypePtr type);

}  // namespace weir::rows
