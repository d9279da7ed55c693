// An interrupted copy goes on behind its last key, and the log is then sorted into the copy's ranges of keys. Both need the order in which
// the table was copied. It is that of the key's index, so that the server need not sort. A value.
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
  /// Every key is behind an empty bound. Asks the server where only that knows the order, as of a collation.
  bool is_behind(const RowKey& key, const RowKey& bound, const Connect& connect) const;

 private:
  std::string comparable(const KeyColumn& column, const std::string& value) const;
  std::string row_of(const RowKey& key) const;

  std::vector<KeyColumn> key_;
  CopyOrder order_;
};

}  // namespace weir::postgres
