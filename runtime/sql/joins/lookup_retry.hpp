// How often a lookup that finds no row asks its server again: for tables that are written a little later than the stream. A value.
#pragma once

#include <chrono>
#include <cstdint>

namespace weir::sql {

struct LookupRetry {
  std::int64_t times = 0;  // after the first question
  std::chrono::milliseconds delay{0};
};

}  // namespace weir::sql
