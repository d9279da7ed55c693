#include <weir/state/visit_guard.hpp>

#include <weir/base/result.hpp>

namespace weir {

void VisitGuard::fail() const {
  throw Failure("an entry of state '" + state_ +
                "' was added or erased inside its for_each; use Map::erase_if, iterate over List::values(), or change it after the loop");
}

}  // namespace weir
