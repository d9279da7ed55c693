// Decides which snapshots and references a commit removes, by the "Snapshot Retention Policy" of Iceberg's specification.
#pragma once

#include <weir/lake/iceberg_metadata_library.hpp>

namespace weir::lake::iceberg {

inline constexpr const char* kMaxSnapshotAge = "history.expire.max-snapshot-age-ms";
inline constexpr const char* kMinSnapshots = "history.expire.min-snapshots-to-keep";

struct Retention {
  std::int64_t max_snapshot_age_ms = 0;
  std::int64_t min_snapshots = 1;
  std::int64_t max_reference_age_ms = 0;
  std::int64_t delete_delay_ms = 0;  // from the expiry of a snapshot to the deletion of its files
};

/// Throws PermanentFailure if a property of the retention is not a number.
void require_valid_retention(const Properties& properties);
/// Empty if the table does not ask for expiry, or if it or a sink forbids it.
std::optional<Retention> retention_of(const Metadata& table, const DeclaredProperties& declared);

/// Adds the removals that are due to a request, and returns the removed snapshots. `table` includes the request's new snapshots.
std::vector<VersionId> expire_snapshots(const Metadata& table, const Retention& retention, CommitRequest& request);

}  // namespace weir::lake::iceberg
