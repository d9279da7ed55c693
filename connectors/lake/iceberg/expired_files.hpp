// Deletes the files that only expired snapshots used. Queries and maintenance of other engines may still be reading them, so they are
// first recorded in the table's metadata folder, and deleted after a delay by whichever job then writes the table. One thread.
//
//   "expired/" time_ms "-" uuid ".json"        an array of paths
#pragma once

#include <set>

#include <weir/lake/manifests.hpp>

namespace weir::lake::iceberg {

/// The files of the `expired` snapshots of `before` that no snapshot of `after` uses.
std::set<std::string> unreachable_files(TableFolder& folder, const Metadata& before, const Metadata& after,
                                        std::span<const VersionId> expired);

class DeletionQueue {
 public:
  void add(TableFolder& folder, const Metadata& table, const std::set<std::string>& paths);
  /// Does a bounded amount of work. Files outside the table's folders are left alone.
  void delete_due(TableFolder& folder, const Metadata& table, std::int64_t delay_ms);

 private:
  bool has_listed_ = false;
  std::set<std::string> records_;  // their names, oldest first
};

}  // namespace weir::lake::iceberg
