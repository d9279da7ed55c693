#include <weir/rows/join_log.hpp>

#include <weir/rows/paged_row_log.hpp>
#include <weir/rows/row_log.hpp>

namespace weir::rows {

JoinLog& JoinLog::declare(OperatorState& state, const std::string& name, const Use& use) {
  if (state.scope().disk != nullptr) return PagedRowLog::declare(state, name, use);
  return RowLog::declare(state, name);
}

}  // namespace weir::rows
