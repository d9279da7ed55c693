// A worker sends its tasks' LaneNotice to the leader, which relays it to all workers of the attempt.
#pragma once

#include <weir/dataflow/lane_progress.hpp>
#include <weir/wire/message.hpp>

namespace weir::wire {

struct LanesRelayed {
  LaneNotice notice;
};
WEIR_LAZY_RECORD(LanesRelayed, notice);

}  // namespace weir::wire
