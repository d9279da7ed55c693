// While a node is quarantined for a job's file error, the leader asks it every second whether that error persists.
#pragma once

#include <weir/wire/message.hpp>

namespace weir::wire {

struct ProbeMount {
  std::string path;
  std::int32_t error_number = 0;
};
WEIR_LAZY_RECORD(ProbeMount, path, error_number);

/// The answer, unless the probe has succeeded.
struct MountFailed {};
WEIR_LAZY_RECORD(MountFailed);

}  // namespace weir::wire
