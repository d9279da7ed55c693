// Repeats the actions of foreign keys that MySQL's and MariaDB's logs omit. Finding the affected rows takes a scan of the referencing
// table, so consecutive deletions share one.
//
// A replay cannot derive a cascade again once some of its tables are committed. Their changes are therefore first stored in a journal, from
// which a restart completes the commits. One thread.
//
//   journal := (table version changes)*       a packed row
#pragma once

#include <weir/lake/mirror_namespace.hpp>

namespace weir::lake {

class MirrorCascades {
 public:
  /// Completes the journal of this sink, if the folder has one. The namespace and the folder must outlive this object.
  MirrorCascades(MirrorNamespace& target, TableFolder& folder, const std::string& sink);

  enum class ForeignKeys : std::uint8_t { Enabled, Disabled };
  /// Adds a change to its table, and its consequences to the others.
  void add(TableChanges& table, MirrorChange change, ForeignKeys keys);
  /// Commits all tables.
  void commit();

 private:
  void propagate_deferred();
  void propagate(const TableChanges& parent, const std::vector<MirrorChange>& changes);

  MirrorNamespace& target_;
  TableFolder& folder_;
  const std::string journal_;
  std::set<std::string> linked_;  // the tables between which changes have cascaded since the last commit
  TableChanges* parent_ = nullptr;
  std::vector<MirrorChange> deferred_;  // of that table
};

}  // namespace weir::lake
