// GROUPING SETS, ROLLUP and CUBE group the same rows in several ways. Each row is copied once per set, with NULL for the keys that the set
// lacks and with the set's number as an additional key. A single GROUP BY then aggregates the copies.
#pragma once

#include <functional>
#include <vector>

#include <weir/sql/relation.hpp>
#include <weir/sql/syntax.hpp>

namespace weir::sql {

/// For each set, the indexes of its keys in ascending order.
using GroupingSets = std::vector<ColumnList>;

/// Expands the items of a GROUP BY into grouping sets. Without ROLLUP, CUBE or GROUPING SETS there is one set. `number_of` maps each key to
/// its index. Throws SqlError if there are more than 4096 sets.
GroupingSets grouping_sets_of(const std::vector<const syntax::Expr*>& items,
                              const std::function<std::uint32_t(const syntax::Expr&)>& number_of);

/// Returns a copy of each row for each set: the input's columns, then `keys` (NULL where the set lacks one), then the set's number from 1.
/// Here `sets` holds indexes into `keys`.
RelationPtr copied_for_sets(const RelationPtr& input, ColumnList keys, GroupingSets sets, const Location& location);

/// The arguments of copied_for_sets().
struct CopiedSets {
  ColumnList keys;
  GroupingSets sets;
};
/// Returns null unless the relation was made by copied_for_sets().
const CopiedSets* copied_sets_of(const Relation& relation);

}  // namespace weir::sql
