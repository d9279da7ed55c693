#include <weir/operators/sliced_aggregate.hpp>

namespace weir {

WEIR_USUAL_WINDOWS(, std::string)

}  // namespace weir
