// What the adapters in this folder share. Both functions throw PermanentFailure.
#pragma once

#include <weir/lake/sink_options.hpp>

namespace weir::lake {

SinkOptions append_options(LakeFormat format, LakeAddress address, TableShape shape);

/// The schema of new files. The caller computes the partition values, so the table must be partitioned exactly as the options say.
ParquetField append_schema(const SinkOptions& options, const TableDescription& table);

}  // namespace weir::lake
