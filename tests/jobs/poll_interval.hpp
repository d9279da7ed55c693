#pragma once

#include <cstdlib>

#include <weir/base/time.hpp>

namespace weir::testing {

/// For generators with a rate. A batch every millisecond takes half a core on a cluster, so only the long set sends that many.
inline Duration poll_interval() { return Duration(std::getenv("WEIR_TEST_LONG") != nullptr ? 1 : 20); }

}  // namespace weir::testing
