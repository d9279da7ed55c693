// In batch mode a table that is read as a changelog stands for the rows that remain at its end, so its scan emits only those.
#pragma once

#include <set>
#include <string>

#include <weir/sql/graph_builder.hpp>

namespace weir::sql {

/// The scans of changelogs in batch mode, except those whose earlier versions a temporal join needs.
std::set<const Relation*> scans_to_compact(const Relations& roots);

/// Adds the operator behind the scan of this table. The result is partitioned as `changes` is, since the names of state downstream depend on that.
RowStream add_compaction(GraphBuilder& builder, const RowStream& changes, const std::string& table);

}  // namespace weir::sql
