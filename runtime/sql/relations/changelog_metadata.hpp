// A retraction in a changelog arrives with the metadata of its own message, such as the offset, so it differs from the row that it
// retracts. Where a query depends on matching the two, the scan stores its current rows and emits the stored row as the retraction.
#pragma once

#include <set>

#include <weir/sql/graph_builder.hpp>
#include <weir/sql/scan.hpp>

namespace weir::sql {

/// Returns the scans of changelogs whose metadata reaches a filter or an operator with state. The versioned side of a temporal join does
/// not count, since it needs the time of each retraction.
std::set<const Relation*> scans_with_matched_metadata(const Relations& roots);

/// Returns the columns that identify a row, as indexes into `paths`: the primary key, or else all physical columns, and the metadata that
/// names the row's table.
ColumnList row_identity(const ScannedTable& table);

/// Adds the operator that stores the rows of `table` by `key`, and then keeps only the columns `kept`.
RowStream add_metadata_restore(GraphBuilder& builder, const RowStream& changes, const std::string& table, const ColumnList& key,
                               const ColumnList& kept);

}  // namespace weir::sql
