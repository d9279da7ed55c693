// A table can be altered between the writing of a file and its commit. These functions decide whether the file is still valid. Pure.
#pragma once

#include <weir/lake/file_set.hpp>
#include <weir/lake/sink_options.hpp>

namespace weir::lake {

/// A set without files that records the table, and the fields of it that the job writes.
FileSet empty_file_set(const SinkOptions& options, const TableDescription& table, const TableField& matched);

/// Throws PermanentFailure if the files would violate the table's schema, or belong to another table. Returns the names of their columns
/// that the table has dropped.
std::vector<std::string> check_file_set(LakeFormat format, const FileSet& files, const TableDescription& table);

}  // namespace weir::lake
