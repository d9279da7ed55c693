// An interrupted copy resumes after its last key, and changes in the WAL are then assigned to the copy's key ranges. Both need the order in
// which the table was copied. That is the order of the key's index, so that the server need not sort. A value.
#pragma once

#include <weir/postgres/capture_progress.hpp>

namespace weir::postgres {

/// Gives a connection for ordinary queries, made when it is first needed.
using Connect = std::function<Connection&()>;

class KeyOrder {
 public:
  KeyOrder(std::vector<KeyColumn> key, CopyOrder order) : key_(std::move(key)), order_(order) {}

  /// For ORDER BY.
  std::string columns() const;
  /// For WHERE: the rows that come after this key.
  std::string behind(const RowKey& key) const { return "ROW(" + columns() + ") > " + row_of(key); }
  /// Whether `key` sorts after `bound`; true for an empty bound. Queries the server if the order depends on it, as for a collation.
  bool is_behind(const RowKey& key, const RowKey& bound, const Connect& connect) const;

 private:
  std::string comparable(const KeyColumn& column, const std::string& value) const;
  std::string row_of(const RowKey& key) const;

  std::vector<KeyColumn> key_;
  CopyOrder order_;
};

}  // namespace weir::postgres
