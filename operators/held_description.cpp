#include <weir/operators/held_description.hpp>

namespace weir::detail {

std::shared_ptr<const void> share_description(const void* object, void (*destroy)(const void*)) { return {object, destroy}; }

}  // namespace weir::detail
