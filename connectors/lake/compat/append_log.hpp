// The table log of release 0.19, which only appends. New code uses lake::TableLog. A version stores a marker for each writer ID ("lane"),
// which is the number of that writer's last committed file. One thread at a time.
#pragma once

#include <span>

#include <weir/lake/table_folder.hpp>
#include <weir/lake/table_schema.hpp>
#include <weir/record/record.hpp>

namespace weir {

/// What a sink writes.
struct TableShape {
  ParquetField schema;
  std::vector<std::string> partitioned_by;
};

struct DataFile {
  std::string name;
  std::int64_t number = 0;  // in its lane, from 1
  std::string partition;    // a JSON array of values, with dates as days; empty without partitions
  std::int64_t rows = 0;
  std::int64_t bytes = 0;
};
WEIR_LAZY_RECORD(DataFile, name, number, partition, rows, bytes);

class TableLog {
 public:
  virtual ~TableLog() = default;
  /// Reads the newest version, and creates the table if there is none at the first call. Returns the schema to write with. Throws
  /// PermanentFailure for a table that does not fit the shape, or has a feature that is not supported.
  virtual ParquetField refresh() = 0;
  /// Returns the marker of a writer id, or 0 if it has none.
  virtual std::int64_t marker(const std::string& lane) const = 0;
  /// Tries to commit the next version. The marker tells after refresh() whether another writer came first.
  virtual void append(const std::string& lane, std::span<const DataFile> files) = 0;
};

/// The folder must outlive the log.
std::unique_ptr<TableLog> delta_log(TableFolder& folder, TableShape shape);
std::unique_ptr<TableLog> iceberg_log(TableFolder& folder, TableShape shape);

/// Throws PermanentFailure for a type that the format lacks, or cannot be partitioned by.
void require_writable(LakeFormat format, const TableShape& shape);

}  // namespace weir
