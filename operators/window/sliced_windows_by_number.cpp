#include <weir/operators/sliced_aggregate.hpp>

namespace weir {

WEIR_USUAL_WINDOWS(, std::int64_t)

}  // namespace weir
