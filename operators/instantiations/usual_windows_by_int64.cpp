#include <weir/operators/usual_windows.hpp>

namespace weir {

WEIR_USUAL_WINDOWS(, std::int64_t)

}  // namespace weir
