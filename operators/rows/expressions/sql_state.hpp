// The exception for errors of SQL, which always have a SQLSTATE.
#pragma once

#include <string>

#include <weir/base/sql_states.hpp>

namespace weir {

/// An error of planning or evaluating SQL. Code that adds context to its message passes its details on.
class SqlFailure : public PermanentFailure {
 public:
  SqlFailure(SqlState state, const std::string& message, const SharedErrorDetails& details = {})
      : PermanentFailure(message, state.added_to(details)) {}
  /// The result borrows from this object.
  SqlState state() const { return sqlstate_or(details(), {}); }
};

}  // namespace weir
