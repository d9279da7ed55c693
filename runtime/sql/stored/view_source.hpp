// The source that reads the materialized view of another job. It emits only whole, completed checkpoints of that job, each as a source
// transaction. Its state has the rows that it has emitted and not retracted, so whenever its subscription cannot resume, it emits the
// difference between them and a new snapshot.
//
//   "rows"      key: a packed row of the columns that are read; value: its count, 8 bytes
//   "progress"  the position, which is empty unless the rows equal a checkpoint of the view; the packed columns of the rows
#pragma once

#include <weir/sql/stored_catalog.hpp>
#include <weir/tables/table_connector.hpp>

namespace weir::sql {

/// Adds the connector of the tables that StoredCatalog::use() makes. The catalog must outlive planning.
rows::TableConnectors with_view_connector(rows::TableConnectors connectors, StoredCatalog& catalog);

}  // namespace weir::sql
