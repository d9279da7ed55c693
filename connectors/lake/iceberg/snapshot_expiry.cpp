#include <weir/lake/snapshot_expiry_library.hpp>

#include <algorithm>
#include <unordered_set>

#include <weir/base/civil_date.hpp>
#include <weir/base/parse_whole.hpp>

namespace weir::lake::iceberg {
namespace {

constexpr const char* kMaxReferenceAge = "history.expire.max-ref-age-ms";
constexpr const char* kDeleteDelay = "weir.expire.delete-delay-ms";
constexpr const char* kLegacySnapshots = "weir.max-snapshots";         // of tables that Weir 0.19 created
constexpr std::int64_t kStandardSnapshotAgeMs = 5 * civil::kMsPerDay;  // Iceberg's default
/// Snapshots expire in batches, which share the cost of finding their files. A short history has smaller ones.
constexpr std::size_t kExpiryBatch = 10;
constexpr std::size_t kMaxExpiryBatch = 200;  // bounds the work of one commit

std::optional<std::int64_t> retention_number(const Properties& properties, const std::string& key) {
  if (!properties.contains(key)) return std::nullopt;
  const auto number = parse_whole<std::int64_t>(properties.at(key));
  if (number < 0) throw PermanentFailure("its property '" + key + "' must be a non-negative integer, but is '" + properties.at(key) + "'");
  return number;
}

/// Oldest first. As in Iceberg's Java library, a snapshot outside all branches, such as a staged one, is retained by its age.
std::vector<VersionId> due_snapshots(const Metadata& table, const Retention& retention, const std::vector<Reference>& references,
                                     std::int64_t now) {
  std::unordered_set<VersionId> retained;
  std::unordered_set<VersionId> in_branch;
  for (const Reference& reference : references) {
    retained.insert(reference.snapshot);
    if (!reference.is_branch) continue;
    std::int64_t count = 0;
    bool retains = true;
    for (const Snapshot* snapshot : table.ancestry(reference.snapshot)) {
      retains &= ++count <= reference.min_snapshots.value_or(retention.min_snapshots) ||
                 now - snapshot->time_ms <= reference.max_snapshot_age_ms.value_or(retention.max_snapshot_age_ms);
      (retains ? retained : in_branch).insert(snapshot->id);
    }
  }
  std::vector<VersionId> due;
  for (const auto& [id, snapshot] : table.snapshots) {
    const bool is_committed = snapshot.json != nullptr;
    if (is_committed && !retained.contains(id) && (in_branch.contains(id) || now - snapshot.time_ms > retention.max_snapshot_age_ms))
      due.push_back(id);
  }
  std::ranges::sort(due, {}, [&](VersionId id) { return std::pair(table.snapshot(id)->sequence, table.snapshot(id)->time_ms); });
  return due;
}

}  // namespace

void require_valid_retention(const Properties& properties) {
  for (const char* key : {kMaxSnapshotAge, kMinSnapshots, kMaxReferenceAge, kDeleteDelay}) retention_number(properties, key);
}

std::optional<Retention> retention_of(const Metadata& table) {
  if (table.disables("gc.enabled")) return std::nullopt;
  auto age = retention_number(table.properties, kMaxSnapshotAge);
  auto count = retention_number(table.properties, kMinSnapshots);
  if (!age && !count) {
    count = number_property(table.properties, kLegacySnapshots, 0);
    if (count == 0) return std::nullopt;
    age = kOwnSnapshotAgeMs;
  }
  const std::int64_t age_ms = age.value_or(kStandardSnapshotAgeMs);
  return Retention{.max_snapshot_age_ms = age_ms,
                   .min_snapshots = count.value_or(1),
                   .max_reference_age_ms = retention_number(table.properties, kMaxReferenceAge).value_or(INT64_MAX),
                   .delete_delay_ms = retention_number(table.properties, kDeleteDelay).value_or(std::min(age_ms, civil::kMsPerHour))};
}

std::vector<VersionId> expire_snapshots(const Metadata& table, const Retention& retention, CommitRequest& request) {
  const std::int64_t now = now_ms();
  std::vector<Reference> references;
  for (const auto& [name, reference] : table.references) {
    const std::int64_t age_ms = now - table.snapshot(reference.snapshot)->time_ms;
    if (name == kMainBranch || age_ms <= reference.max_age_ms.value_or(retention.max_reference_age_ms)) references.push_back(reference);
    else request.updates.push_back({{"action", "remove-snapshot-ref"}, {"ref-name", name}});
    if (name != kMainBranch)
      request.requirements.push_back({{"type", "assert-ref-snapshot-id"}, {"ref", name}, {"snapshot-id", reference.snapshot}});
  }
  std::vector<VersionId> due = due_snapshots(table, retention, references, now);
  if (due.size() < std::min(kExpiryBatch, table.snapshots.size() / kExpiryBatch)) return {};
  due.resize(std::min(due.size(), kMaxExpiryBatch));
  for (const char* kind : {"statistics", "partition-statistics"}) {
    for (const Json& file : member(*table.json, kind)) {
      const VersionId id = file.at("snapshot-id");
      if (std::ranges::count(due, id) > 0) request.updates.push_back({{"action", std::string("remove-") + kind}, {"snapshot-id", id}});
    }
  }
  // Older REST servers accept only one ID in an update.
  for (const VersionId id : due) request.updates.push_back({{"action", "remove-snapshots"}, {"snapshot-ids", Json::array({id})}});
  return due;
}

}  // namespace weir::lake::iceberg
