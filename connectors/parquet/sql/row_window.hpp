// Consecutive rows of a row group that are decoded together, and those of them that have passed the filters so far. A view.
#pragma once

#include <cstdint>
#include <span>

namespace weir::rows {

struct RowWindow {
  std::int64_t first = 0;  // a row of the group
  std::size_t size = 0;
  std::span<const std::uint32_t> selected;  // counted from `first`, ascending
};

}  // namespace weir::rows
