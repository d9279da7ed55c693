#include <weir/lake/snapshot_expiry_library.hpp>

#include <algorithm>
#include <unordered_map>

#include <weir/base/civil_date.hpp>
#include <weir/base/mapped.hpp>
#include <weir/base/parse_whole.hpp>
#include <weir/encoding/ascii.hpp>

namespace weir::lake::iceberg {
namespace {

constexpr const char* kMaxReferenceAge = "history.expire.max-ref-age-ms";
constexpr const char* kDeleteDelay = "weir.expire.delete-delay-ms";
constexpr const char* kLegacySnapshots = "weir.max-snapshots";         // of tables that Weir 0.19 created
constexpr std::int64_t kLegacySnapshotAgeMs = 900'000;                 // 15 minutes
constexpr std::int64_t kStandardSnapshotAgeMs = 5 * civil::kMsPerDay;  // Iceberg's default
constexpr std::size_t kMaxExpiryBatch = 200;                           // bounds the work of one commit

std::optional<std::int64_t> retention_number(const Properties& properties, const std::string& key) {
  if (!properties.contains(key)) return std::nullopt;
  const auto number = parse_whole<std::int64_t>(properties.at(key));
  if (number < 0) throw PermanentFailure("its property '" + key + "' must be a non-negative integer, but is '" + properties.at(key) + "'");
  return number;
}

/// Snapshots expire in batches, which share the cost of finding their files. That search passes over the list of snapshots, and reads a
/// manifest list for each snapshot of another engine. A short history has smaller batches.
std::size_t expiry_batch(const SnapshotList& snapshots) {
  constexpr std::size_t kUsualBatch = 10;
  constexpr std::size_t kPassedPerExpired = 100;
  const auto foreign = static_cast<std::size_t>(std::ranges::count(snapshots.entries(), false, &Snapshot::is_own));
  return std::min(
      {std::max({kUsualBatch, foreign, snapshots.size() / kPassedPerExpired}), snapshots.size() / kUsualBatch, kMaxExpiryBatch});
}

/// The times of snapshots never decrease, so they are in the future after a writer's clock was ahead. A limit of 0 needs no clock.
bool exceeds_age(const Snapshot& snapshot, std::int64_t limit_ms, std::int64_t now) {
  return limit_ms == 0 || now - snapshot.time_ms > limit_ms;
}

/// Oldest first. As in Iceberg's Java library, a snapshot outside all branches, such as a staged one, is retained by its age.
std::vector<VersionId> due_snapshots(const Metadata& table, const Retention& retention, const std::vector<Reference>& references,
                                     std::int64_t now) {
  std::int64_t min_age_ms = retention.max_snapshot_age_ms;
  for (const Reference& reference : references) min_age_ms = std::min(min_age_ms, reference.max_snapshot_age_ms.value_or(min_age_ms));
  const auto may_expire = [&](const Snapshot& snapshot) { return exceeds_age(snapshot, min_age_ms, now) && !snapshot.text.empty(); };
  if (std::ranges::none_of(table.snapshots.entries(), may_expire)) return {};
  std::unordered_map<VersionId, bool> is_retained;  // of the snapshots in references that may expire
  for (const Reference& reference : references) {
    is_retained[reference.snapshot] = true;
    if (!reference.is_branch) continue;
    std::int64_t count = 0;
    bool retains = true;
    for (const Snapshot* snapshot : table.ancestry(reference.snapshot)) {
      retains &= ++count <= reference.min_snapshots.value_or(retention.min_snapshots) ||
                 !exceeds_age(*snapshot, reference.max_snapshot_age_ms.value_or(retention.max_snapshot_age_ms), now);
      if (may_expire(*snapshot)) is_retained[snapshot->id] |= retains;
    }
  }
  std::vector<Snapshot> due;
  std::ranges::copy_if(table.snapshots.entries(), std::back_inserter(due), [&](const Snapshot& snapshot) {
    if (!may_expire(snapshot)) return false;
    const auto found = is_retained.find(snapshot.id);
    return found == is_retained.end() ? exceeds_age(snapshot, retention.max_snapshot_age_ms, now) : !found->second;
  });
  std::ranges::sort(due, {}, [](const Snapshot& snapshot) { return std::pair(snapshot.sequence, snapshot.time_ms); });
  return mapped(due, [](const Snapshot& snapshot) { return snapshot.id; });
}

}  // namespace

void require_valid_retention(const Properties& properties) {
  for (const char* key : {kMaxSnapshotAge, kMinSnapshots, kMaxReferenceAge, kDeleteDelay}) retention_number(properties, key);
}

std::optional<Retention> retention_of(const Metadata& table, const DeclaredProperties& declared) {
  const auto forbids = [](const Properties& sink) {
    return sink.contains("gc.enabled") && ascii::lowercase(sink.at("gc.enabled")) != "true";
  };
  const auto extended = [&](const char* key, std::int64_t fallback) {
    std::int64_t number = retention_number(table.properties, key).value_or(fallback);
    for (const Properties& sink : declared) number = std::max(number, retention_number(sink, key).value_or(0));
    return number;
  };
  if (table.disables("gc.enabled") || std::ranges::any_of(declared, forbids)) return std::nullopt;
  auto age = retention_number(table.properties, kMaxSnapshotAge);
  auto count = retention_number(table.properties, kMinSnapshots);
  if (!age && !count) {
    count = number_property(table.properties, kLegacySnapshots, 0);
    if (count == 0) return std::nullopt;
    age = kLegacySnapshotAgeMs;
  }
  const std::int64_t age_ms = extended(kMaxSnapshotAge, age.value_or(kStandardSnapshotAgeMs));
  return Retention{.max_snapshot_age_ms = age_ms,
                   .min_snapshots = extended(kMinSnapshots, count.value_or(1)),
                   .max_reference_age_ms = extended(kMaxReferenceAge, INT64_MAX),
                   .delete_delay_ms = extended(kDeleteDelay, std::min(age_ms, civil::kMsPerHour))};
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
  if (due.empty() || due.size() < expiry_batch(table.snapshots)) return {};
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
