#include <weir/lake/snapshot_summary.hpp>

#include <weir/base/parse_whole.hpp>

namespace weir::lake::iceberg {

void SnapshotSummary::count(const ManifestEntry& entry) {
  const TableFile& file = entry.file;
  Counts& counts = entry.is_live() ? added_ : removed_;
  partitions_.insert(entry.partition());
  counts["files-size"] += entry.content_bytes.value_or(file.bytes);
  if (file.content == FileContent::Data) {
    counts["data-files"] += 1;
    counts["records"] += file.rows;
    return;
  }
  const std::string kind = file.content == FileContent::EqualityDeletes ? "equality" : "position";
  counts["delete-files"] += 1;
  counts[entry.is_vector() ? "dvs" : kind + "-delete-files"] += 1;
  counts[kind + "-deletes"] += file.rows;
}

std::string SnapshotSummary::operation() const {
  if (removed_.empty() && !added_.contains("delete-files")) return "append";
  return added_.contains("data-files") ? "overwrite" : "delete";
}

Properties SnapshotSummary::fields(const std::optional<Properties>& parent) const {
  Properties summary{
      {"operation", operation()}, {"engine-name", kEngineName}, {"changed-partition-count", std::to_string(partitions_.size())}};
  Counts growth = added_;
  for (const auto& [name, count] : added_) summary["added-" + name] = std::to_string(count);
  for (const auto& [name, count] : removed_) {
    summary[(name == "data-files" || name == "records" ? "deleted-" : "removed-") + name] = std::to_string(count);
    growth[name] -= count;
  }
  for (const char* name : {"data-files", "records", "files-size", "delete-files", "position-deletes", "equality-deletes"}) {
    const std::string key = std::string("total-") + name;
    const auto before = parse_whole<std::int64_t>(!parent ? "0" : parent->contains(key) ? parent->at(key) : "");
    std::int64_t total = 0;
    if (before && !__builtin_add_overflow(*before, growth[name], &total) && total >= 0) summary[key] = std::to_string(total);
  }
  return summary;
}

}  // namespace weir::lake::iceberg
