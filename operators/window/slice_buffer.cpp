#include <weir/operators/slice_buffer.hpp>

namespace weir {

void check_grid(OperatorContext& context, const WindowGrid& grid) {
  const std::string now = grid.to_text();
  if (const auto before = context.state().label("grid", now)) {
    throw Failure("operator '" + context.name() + "': the checkpoint holds windows of " + *before + ", but the job now has windows of " +
                  now + "; give the operator another name or start without the checkpoint");
  }
}

}  // namespace weir
