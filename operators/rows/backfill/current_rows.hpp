// Implemented by an operator whose state holds all current rows of an input or of its output, so that a backfill can read them. It is
// called between two batches, and only if the state is in memory.
#pragma once

#include <cstdint>
#include <string>

namespace weir::rows {

struct CurrentRow {
  std::string packed = {};
  std::int64_t copies = 0;  // 0 if the place is vacant
  bool repeats = false;     // other places may hold more copies; then no row is ever retracted
};

class CurrentRows {
 public:
  virtual ~CurrentRows() = default;

  /// Rows have places, which are less than this. A row keeps its place for as long as it exists. `input` is 0 except for a join.
  virtual std::size_t places(std::uint32_t input) = 0;
  virtual CurrentRow row_at(std::uint32_t input, std::size_t place) = 0;
};

}  // namespace weir::rows
