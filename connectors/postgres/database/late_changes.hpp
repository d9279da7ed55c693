// A copy reads the log up to the end that it had when a snapshot was taken. Some of those transactions were committing then, and the
// snapshot does not see them. This holds their changes of one table, and puts them over the snapshot's rows. Pure.
#pragma once

#include <map>

#include <weir/postgres/capture_progress.hpp>

namespace weir::postgres {

class LateChanges {
 public:
  /// For a table with a key. `old_key` is empty if the key has not changed, and `new_key` if the row was deleted.
  void add(const RowKey& old_key, const RowKey& new_key, std::string_view row);
  /// For a table without one.
  void add(DatabaseChange change);
  void add_truncation() { is_incomplete_ = true; }

  /// If so, the rows cannot be derived, and need another snapshot.
  bool is_incomplete() const { return is_incomplete_; }
  /// The rows that the log has in full, whether the snapshot has them or not.
  std::vector<std::string> complete_rows() const;
  /// The present state of a row of the snapshot. Empty if it is deleted, or among the complete rows.
  std::string overlay(const RowKey& key, std::string row) const;
  /// Those that follow all rows of a table without a key.
  const std::vector<DatabaseChange>& keyless_changes() const { return keyless_; }

 private:
  void count_bytes(std::size_t bytes);

  std::map<RowKey, std::string> rows_;  // empty if deleted; absent values are those of the snapshot
  std::vector<DatabaseChange> keyless_;
  std::size_t bytes_ = 0;
  bool is_incomplete_ = false;
};

}  // namespace weir::postgres
