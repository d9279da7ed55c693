// In batch mode a changelog stands for the rows that remain at its end, so its scan emits only those rows.
#pragma once

#include <set>
#include <string>

#include <weir/sql/graph_builder.hpp>

namespace weir::sql {

/// Returns the scans of changelogs in batch mode, except those whose earlier versions a temporal join needs.
std::set<const Relation*> scans_to_compact(const Relations& roots);

/// Adds the compaction operator after the scan of `table`. The result is partitioned like `changes`, since downstream state names depend on
/// that.
RowStream add_compaction(GraphBuilder& builder, const RowStream& changes, const std::string& table);

}  // namespace weir::sql
