// The table sink of release 0.19: a PartStore that appends Parquet files to a table exactly once. Each task commits its own files. New code
// uses DeltaTable or IcebergTable.
#pragma once

#include <weir/lake/append_log.hpp>
#include <weir/parquet/sink_parts.hpp>

namespace weir {

struct LakeWriting {
  LakeFormat format = LakeFormat::Delta;
  std::string path;
  std::optional<ObjectServer> server;  // empty: on this machine
  std::vector<std::string> partitioned_by;
};

std::unique_ptr<PartStore> table_part_store(LakeWriting writing);

/// Writes rows to parts that have such a store.
void write_table_rows(const ParquetColumn& rows, const LakeWriting& writing, ParquetParts& parts);

}  // namespace weir
