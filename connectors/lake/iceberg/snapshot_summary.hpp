// The counts in the summary of a snapshot (appendix F of Iceberg's specification). A value.
#pragma once

#include <set>

#include <weir/lake/manifests.hpp>
#include <weir/lake/table_log.hpp>

namespace weir::lake::iceberg {

inline constexpr const char* kEngineName = "weir";

class SnapshotSummary {
 public:
  /// Counts an entry that the snapshot adds or deletes.
  void count(const ManifestEntry& entry);
  /// "append", "delete" or "overwrite", unless the snapshot is a compaction.
  std::string operation() const;
  /// Takes the summary of the parent, if there is one. A total that it lacks remains unknown.
  Properties fields(const std::optional<Properties>& parent) const;

 private:
  using Counts = std::map<std::string, std::int64_t>;

  Counts added_;
  Counts removed_;
  std::set<std::string> partitions_;
};

}  // namespace weir::lake::iceberg
