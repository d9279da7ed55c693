// Chooses the files that a compaction merges. These are pure functions of one version of a table. The README explains the rules.
#pragma once

#include <weir/lake/compactor.hpp>

namespace weir::lake {

/// Files of one partition that become one file.
using MergeGroup = std::vector<ScanFile>;

/// Both choose only files whose names begin with the prefix. The options must have a target size.
std::vector<MergeGroup> data_merges(const ScanPlan& plan, const std::string& prefix, const CompactionOptions& options);
/// The equality deletes of a group apply to the same data files, so any of their sequence numbers is right for the merged file.
std::vector<MergeGroup> delete_merges(const ScanPlan& plan, const std::string& prefix, CompactionOptions options);

}  // namespace weir::lake
