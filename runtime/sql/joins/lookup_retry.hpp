// How often a lookup that finds no row is retried. Retries help with tables that are written slightly later than the stream.
#pragma once

#include <chrono>
#include <cstdint>

namespace weir::sql {

struct LookupRetry {
  std::int64_t times = 0;  // not counting the first attempt
  std::chrono::milliseconds delay{0};
};

}  // namespace weir::sql
