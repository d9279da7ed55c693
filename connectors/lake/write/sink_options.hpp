// What a sink writes to a Delta or Iceberg table, and how. A value.
#pragma once

#include <weir/lake/table_log.hpp>
#include <weir/parquet/parquet_writer.hpp>

namespace weir::lake {

struct SinkOptions {
  LakeFormat format = LakeFormat::Delta;
  std::string name;  // of the table, for messages
  TableOpener open;
  ParquetField schema;  // of the job's rows
  /// Of a new table. An existing Iceberg table is written by its own spec.
  std::vector<PartitionField> partitioning = {};
  std::vector<std::string> primary_key = {};
  /// A row replaces the row with the same key. The key is `primary_key`, or else the table's identifier fields.
  bool upserts = false;
  /// Stored in a new table. For an existing table, they override its properties in this job.
  Properties properties = {};
  /// Adds the job's columns that the table lacks, and widens those that are too narrow.
  bool evolves_schema = false;
};

}  // namespace weir::lake
