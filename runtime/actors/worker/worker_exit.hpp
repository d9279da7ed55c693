// Worker processes are always killed. This says what the kill should do with output that is still on its way.
#pragma once

#include <cstdint>

namespace weir {

enum class WorkerExit : std::uint8_t {
  Abortive,  // the output is discarded, because it could overwrite that of the next attempt
  Clean,     // the attempt's last checkpoint covers the output, so it is delivered
};

}  // namespace weir
