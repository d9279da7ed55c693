// The parser limits the depth of one statement, but views, WITH and functions insert one tree into another, possibly twice at each level or
// in a cycle. This pass walks a query with everything that it refers to before the binder does, and enforces the limits on the expanded
// whole.
#pragma once

#include <cstdint>
#include <vector>

#include <weir/sql/catalog.hpp>

namespace weir::sql {

/// How often a statement may read a table, a VALUES list or a SELECT without FROM. Each use of a view counts separately.
inline constexpr std::uint64_t kMostTableUses = 10'000;

/// Returns the distinct tables that the query reads. Throws SqlError if it exceeds a limit. The time is linear in the size of the trees,
/// however often they are used.
std::vector<CatalogEntryPtr> check_expansion(const syntax::Query& query, const Catalog& catalog);

struct HintedTable {
  CatalogEntryPtr table;
  std::vector<syntax::Hint> hints;
};

/// The same with one entry for each place that names a table.
std::vector<HintedTable> table_references(const syntax::Query& query, const Catalog& catalog);

}  // namespace weir::sql
