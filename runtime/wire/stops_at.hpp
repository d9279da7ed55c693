// Precedes the Trigger of a last checkpoint if the job is being stopped before all of its tasks have finished. Nodes of Weir 0.21 and earlier
// neither send it nor pass it on, so it needs no protocol version. A value.
#pragma once

#include <weir/wire/message.hpp>

namespace weir::wire {

struct StopsAt {
  std::uint64_t checkpoint = 0;
};
WEIR_LAZY_RECORD(StopsAt, checkpoint);

}  // namespace weir::wire
