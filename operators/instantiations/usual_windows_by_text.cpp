#include <weir/operators/usual_windows.hpp>

namespace weir {

WEIR_USUAL_WINDOWS(, std::string)

}  // namespace weir
