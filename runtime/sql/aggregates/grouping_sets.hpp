// GROUPING SETS, ROLLUP and CUBE group the same rows in several ways. Each row is sent once for each set, with NULL for the keys that the
// set lacks and with the set's number as a further key, and one GROUP BY does the rest.
#pragma once

#include <functional>
#include <vector>

#include <weir/sql/relation.hpp>
#include <weir/sql/syntax.hpp>

namespace weir::sql {

/// For each set the numbers of its keys, ascending.
using GroupingSets = std::vector<ColumnList>;

/// The sets that the items of a GROUP BY stand for; there is one unless they have ROLLUP or the like. `number_of` is asked for each key.
/// Throws SqlError if there are more than 4096.
GroupingSets grouping_sets_of(const std::vector<const syntax::Expr*>& items,
                              const std::function<std::uint32_t(const syntax::Expr&)>& number_of);

/// The input's columns, then `keys` as each set has them, then the set's number from 1. Here sets name places in `keys`.
RelationPtr copied_for_sets(const RelationPtr& input, ColumnList keys, GroupingSets sets, const Place& place);

}  // namespace weir::sql
