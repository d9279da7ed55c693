// Commit markers tell whether a table already has a commit. Each start of a committer has a random ID, and gives its commits increasing
// numbers, which are close to the time in milliseconds. The marker of an ID is the number of its last commit. Checkpoint numbers play no
// part, so a job that returns to an older checkpoint, or a second job from the same savepoint, never mistakes new files for old ones.
//
//   name := ("job-" | "batch-") (uuid | "expired")          "batch-" is for jobs that cannot be restored
//         | "epoch-" (job | "expired")                      see job_fence.hpp
//
// Old markers are removed, and the marker "expired" keeps the highest removed number. A commit without a marker and with a higher number is
// therefore known to be missing, whatever the clocks say. Pure.
#pragma once

#include <weir/lake/table_log.hpp>

namespace weir::lake {

inline constexpr const char* kJobMarkers = "job-";
inline constexpr const char* kBatchMarkers = "batch-";
inline constexpr const char* kEpochMarkers = "epoch-";

enum class CommitStatus : std::uint8_t { Missing, Committed, Unknown };

CommitStatus commit_status(const Markers& markers, const std::string& committer, std::int64_t number);

/// Adds the removal of old markers to a commit, except for those that it sets.
void expire_markers(const Markers& markers, std::int64_t now_ms, TableCommit& commit);

}  // namespace weir::lake
