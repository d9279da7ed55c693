#include <weir/rows/function.hpp>

namespace weir::rows {

std::span<const Function> named_functions() { return {}; }

}  // namespace weir::rows
