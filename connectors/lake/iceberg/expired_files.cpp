#include <weir/lake/expired_files.hpp>

#include <algorithm>

#include <weir/base/parse_whole.hpp>
#include <weir/lake/iceberg_metadata_library.hpp>

namespace weir::lake::iceberg {
namespace {

constexpr std::size_t kPathsPerRecord = 500;  // also about the most deletions after one commit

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

bool belongs_to(const Metadata& table, const std::string& path) {
  const std::array folders{table.location, table.property("write.data.path"), table.property("write.metadata.path")};
  const auto contains = [&](const std::string& folder) { return !folder.empty() && path.starts_with(normalized_location(folder) + "/"); };
  return path.find("/../") == std::string::npos && std::ranges::any_of(folders, contains);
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

void DeletionQueue::add(TableFolder& folder, const Metadata& table, const std::set<std::string>& paths) {
  for (auto next = paths.begin(); next != paths.end();) {
    Json record = Json::array();
    while (next != paths.end() && record.size() < kPathsPerRecord) record.push_back(*next++);
    const std::string name = std::to_string(now_ms()) + "-" + random_uuid() + ".json";
    folder.replace(table.metadata_url("expired/" + name), record.dump());
    records_.insert(name);
  }
}

void DeletionQueue::delete_due(TableFolder& folder, const Metadata& table, std::int64_t delay_ms) {
  if (!std::exchange(has_listed_, true)) {
    for (const std::string& name : folder.list(table.metadata_url("expired"), "")) records_.insert(name);
  }
  for (std::size_t deleted = 0; deleted < kPathsPerRecord && !records_.empty(); ++deleted) {
    const std::string name = *records_.begin();
    const auto time_ms = parse_whole<std::int64_t>(name.substr(0, name.find('-')));
    if (time_ms && now_ms() - *time_ms < delay_ms) return;
    records_.erase(name);  // after a failure, the next job tries again
    if (!time_ms) continue;
    const std::string record = table.metadata_url("expired/" + name);
    for (const Json& path : Json::parse(folder.read(record).value_or("[]"))) {
      if (belongs_to(table, path)) folder.remove(path);
      ++deleted;
    }
    folder.remove(record);
  }
}

}  // namespace weir::lake::iceberg
