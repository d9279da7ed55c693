#include <weir/state/state_cell.hpp>

namespace weir {

CellContext::CellContext(OperatorState& state, std::function<ProcessingTime()> clock)
    : state_(state), rows_(std::make_shared<KeyRows>()), clock_(std::move(clock)) {}

void detail::fail_without_value() { throw Failure("state was read that has no value for this key; check first: if (handle) ..."); }

}  // namespace weir
