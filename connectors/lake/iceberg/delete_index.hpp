// Finds the delete files that may apply to a data file, by the rules under "Scan Planning" in Iceberg's specification. A lookup visits only
// the deletes that name the file, and those of its partition that are not older than it. The index borrows the entries. One thread.
#pragma once

#include <unordered_map>

#include <weir/lake/manifests.hpp>

namespace weir::lake::iceberg {

class DeleteIndex {
 public:
  using Entries = std::vector<const ManifestEntry*>;

  /// The table must outlive the index.
  DeleteIndex(const Metadata& table, const Entries& deletes);

  /// A deletion vector supersedes all position delete files.
  Entries position_deletes(const ManifestEntry& data) const;
  /// Returns the equality deletes whose keys may occur in the file, and removes them from the index.
  Entries take_equality_deletes(const ManifestEntry& data);

 private:
  using BySequence = std::multimap<std::int64_t, const ManifestEntry*>;
  using Groups = std::unordered_map<std::string, BySequence>;

  struct KeyDeletes {
    const ManifestEntry* entry = nullptr;
    Scalar lowest_from_here = {};  // the lowest key of this and all newer files; NULL if unknown
  };
  /// With ascending keys, newer deletes never match, and `lowest_from_here` ends a lookup at once.
  struct KeyGroup {
    const TableField* key = nullptr;  // the first equality field; null if its bounds are of no use
    std::multimap<std::int64_t, KeyDeletes> by_sequence;
  };

  void add(const ManifestEntry& deletes);

  const Metadata& table_;
  Groups positions_by_path_;
  Groups positions_by_partition_;
  std::unordered_map<std::string, KeyGroup> keys_by_partition_;  // global deletes have an empty key
};

}  // namespace weir::lake::iceberg
