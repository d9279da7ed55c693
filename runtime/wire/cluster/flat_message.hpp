// The codecs of this folder share their Cap'n Proto functions with the checkpoint store.
#pragma once

#include <weir/state/flat_message.hpp>

namespace weir::wire {
using namespace flat;
}  // namespace weir::wire
