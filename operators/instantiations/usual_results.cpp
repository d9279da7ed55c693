#include <weir/operators/usual_results.hpp>

#include <weir/state/state_table.hpp>

namespace weir {

WEIR_USUAL_RESULTS(, std::string)
WEIR_USUAL_RESULTS(, std::int64_t)
WEIR_USUAL_RESULTS(, std::int32_t)

}  // namespace weir
