// Repeats the actions of foreign keys that MySQL's and MariaDB's logs omit. Finding the affected rows takes a scan of the referencing table,
// so consecutive deletions share one. One thread.
#pragma once

#include <weir/lake/mirror_namespace.hpp>

namespace weir::lake {

class MirrorCascades {
 public:
  /// `sink` is the name for warnings.
  MirrorCascades(MirrorNamespace& target, std::string sink) : target_(target), sink_(std::move(sink)) {}

  enum class ForeignKeys : std::uint8_t { Enabled, Disabled };
  /// Adds a change to its table, and its consequences to the others.
  void add(TableChanges& table, MirrorChange change, ForeignKeys keys);
  /// Commits each table after those that refer to it, because a replay derives their changes only from changes that it does not skip.
  void commit();

 private:
  void propagate_deferred();
  void propagate(const TableChanges& parent, const std::vector<MirrorChange>& changes);
  void commit_with_children(const std::string& name, std::set<std::string>& visited);

  MirrorNamespace& target_;
  const std::string sink_;
  bool has_warned_ = false;
  TableChanges* parent_ = nullptr;
  std::vector<MirrorChange> deferred_;  // of that table
};

}  // namespace weir::lake
