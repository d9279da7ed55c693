// Replaces a GroupBy of bounded, append-only input by hash aggregates:
//
//   GROUP BY k                              one hash aggregate
//   COUNT(DISTINCT x), SUM(y) GROUP BY k    one by k and x, whose partial rows a second one merges by k
//   GROUP BY ROLLUP (a, b)                  one for each grouping set, which merges the partial rows of a finer set
//
// The last two forms require calls whose results do not depend on the order of rows. Without that, DISTINCT keeps the streaming operator,
// and grouping sets keep their copies of each row.
#pragma once

#include <weir/sql/relation.hpp>

namespace weir::sql {

/// A step of the optimiser, after columns have been pruned. Returns the relation itself if it does not apply.
RelationPtr with_hash_aggregates(const RelationPtr& relation);

}  // namespace weir::sql
