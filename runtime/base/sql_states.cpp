#include <weir/base/sql_states.hpp>

#include <weir/base/error_details.hpp>

namespace weir {

SharedErrorDetails SqlState::added_to(const SharedErrorDetails& details) const {
  ErrorDetails extended = *details;
  extended.sqlstate = code;
  return extended;
}

SqlState sqlstate_or(const SharedErrorDetails& details, SqlState fallback) {
  return details->sqlstate.empty() ? fallback : SqlState{details->sqlstate};
}

}  // namespace weir
