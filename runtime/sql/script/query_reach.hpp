// The parser limits how deep one statement is, but views, WITH and functions put one tree into another, and may do so twice at each
// level or in a circle. This walks a query with all that it names, before the binder does, and keeps the limits for the whole.
#pragma once

#include <cstdint>
#include <vector>

#include <weir/sql/catalog.hpp>

namespace weir::sql {

/// How often a statement may read a table, a VALUES list or a SELECT without FROM, counting each use of a view anew.
inline constexpr std::uint64_t kMostTableUses = 10'000;

/// Returns the tables that it reads, each once. Throws SqlError beyond the limits. Takes time by the size of the trees, however often they are used.
std::vector<CatalogEntryPtr> reach_of(const syntax::Query& query, const Catalog& catalog);

}  // namespace weir::sql
