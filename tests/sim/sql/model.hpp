// Reference models: the results of simple queries, computed in plain loops. A query names its model and the model's lengths, in
// milliseconds. Aggregates are over the rows of all tables that the query reads.
//
//   hop SLIDE SIZE         k, window_end, COUNT(*), SUM(v); a tumbling window slides by its size
//   cumulate STEP SIZE     the same
//   window_join SIZE       the two ids of rows with equal k in one tumbling window
//   interval_join FROM TO  the two ids of rows with equal k, of which the right one is FROM to TO later
//   groups                 k, COUNT(*), SUM(v)
//   expiring_groups        the same with a time to live
//   join                   the two ids of rows with equal k and v
//   expiring_join          the same with a time to live
//
// The left side of a join is the first table that the query reads, and the right side the last one.
#pragma once

#include <optional>
#include <string>

#include "sim/sql/result_table.hpp"
#include "sim/sql/scenario.hpp"

namespace weir::sim {

/// Empty if `model` is, or if it does not cover the scenario. Throws Failure for an unknown model.
std::optional<RowCounts> modelled_rows(const std::string& model, const Scenario& scenario);

}  // namespace weir::sim
