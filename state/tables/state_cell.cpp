#include <weir/state/state_cell.hpp>

namespace weir {

CellContext::CellContext(OperatorState& state, std::function<ProcessingTime()> clock)
    : state_(state), rows_(std::make_shared<KeyRows>()), clock_(std::move(clock)) {}

}  // namespace weir
