// The rows of a table by key, stored once for several regular joins. The joins are chained to this operator (graph/chained_readers.hpp).
// They search its rows instead of a side of their own, and receive each change after it has been stored. None of them may need match counts
// for these rows.
#pragma once

#include <weir/rows/regular_join.hpp>

namespace weir::rows {

class SideState;

OperatorFactory shared_index(JoinSide side, std::optional<Duration> time_to_live);

/// Within open() of such a join. Returns null if the join is opened without a task, only to learn its state.
SideState* rows_of_shared_index(OperatorContext& join);

}  // namespace weir::rows
