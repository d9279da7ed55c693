#include <weir/lake/expired_files.hpp>

#include <algorithm>

#include <weir/lake/iceberg_metadata_library.hpp>

namespace weir::lake::iceberg {
namespace {

/// Keys are normalized, since writers spell a path in several ways.
using ManifestsByPath = std::map<std::string, Manifest>;

ManifestsByPath manifests_of(TableFolder& folder, const Metadata& table, const std::vector<const Snapshot*>& snapshots) {
  ManifestsByPath all;
  for (const Snapshot* snapshot : snapshots) {
    for (const Manifest& manifest : read_manifest_list(folder, table, *snapshot))
      all.try_emplace(normalized_location(manifest.path), manifest);
  }
  return all;
}

/// The retained snapshots that may share files with expired ones. Weir's snapshots only inherit files from their parents and add new ones, so
/// one whose parent is retained need not be read, unless an expired snapshot may descend from it.
std::vector<const Snapshot*> snapshots_to_check(const Metadata& after, const std::vector<const Snapshot*>& descendants) {
  std::vector<const Snapshot*> covered;
  for (const Snapshot* snapshot : descendants) {
    if (snapshot->is_own && snapshot != descendants.back()) covered.push_back(snapshot);
  }
  std::ranges::sort(covered);
  std::vector<const Snapshot*> others;
  for (const Snapshot& snapshot : after.snapshots.entries()) {
    if (!std::ranges::binary_search(covered, &snapshot)) others.push_back(&snapshot);
  }
  return others;
}

std::set<std::string> files_named_in(const Metadata& table, const std::vector<const Snapshot*>& snapshots) {
  std::set<std::string> paths;
  for (const Snapshot* snapshot : snapshots) paths.insert(normalized_location(snapshot->manifest_list()));
  for (const char* kind : {"statistics", "partition-statistics"}) {
    for (const Json& file : member(*table.json, kind)) paths.insert(normalized_location(file.at("statistics-path")));
  }
  return paths;
}

}  // namespace

std::set<std::string> unreachable_files(TableFolder& folder, const Metadata& before, const Metadata& after,
                                        std::span<const VersionId> expired) {
  std::set<VersionId> ids(expired.begin(), expired.end());
  for (const Snapshot& kept : after.snapshots.entries()) ids.erase(kept.id);  // a catalog may ignore a removal
  std::vector<const Snapshot*> removed;
  for (const Snapshot& snapshot : before.snapshots.entries()) {
    if (ids.contains(snapshot.id)) removed.push_back(&snapshot);
  }
  const auto is_expired = [&](const Snapshot* snapshot) { return ids.contains(snapshot->id); };
  // Usually the oldest snapshots of the main branch expire. Their files then remain live until a later snapshot marks them as deleted.
  const bool is_linear = std::ranges::count_if(before.ancestry(before.head()), is_expired) == std::ssize(ids);
  const auto checked = snapshots_to_check(after, after.ancestry(is_linear ? after.head() : kNoVersion));
  const ManifestsByPath retained = manifests_of(folder, after, checked);
  std::set<std::string> unused = files_named_in(before, removed);
  for (const std::string& path : files_named_in(after, checked)) unused.erase(path);
  std::set<std::string> candidates;
  for (const auto& [path, manifest] : manifests_of(folder, before, removed)) {
    if (!retained.contains(path)) unused.insert(path);
    const bool may_be_last_use = !is_linear && !retained.contains(path);
    if (!may_be_last_use && (manifest.files[Status::Deleted] == 0 || !ids.contains(manifest.snapshot))) continue;
    for (const ManifestEntry& entry : read_manifest(folder, before, manifest)) {
      if (may_be_last_use || !entry.is_live()) candidates.insert(normalized_location(entry.file.path));
    }
  }
  for (auto next = retained.begin(); next != retained.end() && !candidates.empty(); ++next) {
    for (const ManifestEntry& entry : read_live_entries(folder, after, next->second))
      candidates.erase(normalized_location(entry.file.path));
  }
  unused.merge(candidates);
  return unused;
}

// Only file names are compared, since an import can reach a folder by any path. A coincidence merely leaves an orphan file.
std::vector<std::string> still_unreachable(TableFolder& folder, const Metadata& table, std::vector<std::string> paths,
                                           std::int64_t horizon_ms) {
  // The snapshots up to the horizon are all read, because they may be back after a rollback of the catalog. So is the head.
  std::vector<const Snapshot*> later = table.ancestry(table.head());
  std::erase_if(later, [&](const Snapshot* snapshot) { return snapshot->time_ms <= horizon_ms || snapshot->id == table.head(); });
  const auto checked = snapshots_to_check(table, later);
  const std::string metadata = normalized_location(table.metadata_url("")) + "/";
  const bool has_data =
      std::ranges::any_of(paths, [&](const std::string& path) { return !path.starts_with(metadata) || !path.ends_with(".avro"); });
  std::set<std::string> unused;
  for (const std::string& path : paths) unused.insert(file_name_of(path));
  for (const std::string& path : files_named_in(table, checked)) unused.erase(file_name_of(path));
  for (const auto& [path, manifest] : manifests_of(folder, table, checked)) {
    unused.erase(file_name_of(path));
    if (!has_data) continue;
    for (const ManifestEntry& entry : read_live_entries(folder, table, manifest)) unused.erase(file_name_of(entry.file.path));
  }
  std::erase_if(paths, [&](const std::string& path) { return !unused.contains(file_name_of(path)); });
  return paths;
}

}  // namespace weir::lake::iceberg
