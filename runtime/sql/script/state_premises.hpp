// State is found again by its name, which an edited filter does not change. Yet a sum that goes on under another filter, or an
// aggregate that begins in the middle, is the result of neither query. So each operator with state declares and stores its premises
// (premise_texts.hpp) as settings, where whoever compares two outlines of a job finds them (dataflow/premises.hpp).
#pragma once

#include <weir/sql/graph_builder.hpp>
#include <weir/sql/premise_texts.hpp>

namespace weir::sql {

/// The builder's graph, in which states have the names that the script gives them, and declare their premises. Throws SqlError at
/// `place` if two states get the same name.
JobGraph finish_with_premises(GraphBuilder builder, const StateNames& names, const Place& place);

}  // namespace weir::sql
