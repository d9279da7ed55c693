// Matches the columns of a job to those of a table, by name. A table's column may be wider than the job's. All functions throw
// PermanentFailure.
#pragma once

#include <weir/lake/sink_options.hpp>

namespace weir::lake {

/// Whether every value of `narrow` can be written as `wide`. Does not look at children.
bool holds_values_of(const TableField& wide, const TableField& narrow);

/// Checks what can be checked without the table, and returns the table that the sink would create.
TableDefinition table_definition(const SinkOptions& options);

/// Reads the table, after creating it or evolving its schema if necessary. The result has the job's properties. Blocks.
TableDescription prepare_table(TableLog& log, const SinkOptions& options);

/// The table's fields that the job writes, in the job's order.
TableField matched_fields(LakeFormat format, const ParquetField& job, const TableField& table);

/// The schema of files for the job's rows.
ParquetField file_schema(const ParquetField& job, const TableField& matched);

/// Enforces VARCHAR limits, and converts strings to UUIDs where the table has these.
void conform_values(ParquetColumn& column, const ParquetField& job, const TableField& matched);

}  // namespace weir::lake
