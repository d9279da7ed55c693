// Appends Parquet files to a table exactly once. Each task start chooses a random writer id ("lane") and numbers its files under it. A
// checkpoint lists the files that may be uncommitted, with the contents of those that are not uploaded yet. When it completes, a thread
// commits the files after the writer's marker together with the new marker. A restore does the same for the restored writer ids.
#pragma once

#include <weir/lake/table_log.hpp>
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
