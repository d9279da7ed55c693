// Finds the files that only expired snapshots used.
#pragma once

#include <set>

#include <weir/lake/manifests.hpp>

namespace weir::lake::iceberg {

/// The files of the `expired` snapshots of `before` that no snapshot of `after` uses.
std::set<std::string> unreachable_files(TableFolder& folder, const Metadata& before, const Metadata& after,
                                        std::span<const VersionId> expired);

/// Checks such files again, against a later version of the table. No snapshot that used them was newer than `horizon_ms`.
std::vector<std::string> still_unreachable(TableFolder& folder, const Metadata& table, std::vector<std::string> paths,
                                           std::int64_t horizon_ms);

inline std::string file_name_of(const std::string& path) { return path.substr(path.rfind('/') + 1); }

}  // namespace weir::lake::iceberg
