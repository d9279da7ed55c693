// What a relation needs in order to give the same result when a backfill computes it again, and why it may not.
#pragma once

#include <weir/sql/table_history.hpp>

namespace weir::sql {

/// True if the sink has one row for each value of its primary key.
bool is_keyed_sink(const Sink& sink);

/// Stored rows are in no particular order. That matters unless it affects only ties in a ranking, or the rounding of floating-point sums.
bool needs_arrival_order(const Relation& relation);
/// True if the changes of each unique key must arrive in order.
bool needs_key_order(const Relation& relation);

/// Throws BackfillObstacle if computing the relation again would give a meaningless result.
void require_repeatable(const Relation& relation);
/// Returns a clause that says how a backfill differs from the original processing, or an empty string. The user must accept such a difference.
std::string deviation_of(const Relation& relation);

}  // namespace weir::sql
