// Converts the stored rows of a join's matches to columns. A hot row matches many probes, and gathering a value is far cheaper than
// unpacking it, so repeated rows are unpacked once. Reuses its memory from one call to the next. Not thread-safe.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include <weir/rows/vector.hpp>

namespace weir::rows {

class MatchUnpacker {
 public:
  /// Returns a vector for each field. The rows may have more values than that. Modifies the views in `rows`.
  Vectors unpack(std::span<const Field> fields, std::span<std::string_view> rows);

 private:
  void find_repeated(std::span<const std::string_view> rows);

  std::vector<std::string_view> different_;  // the distinct rows
  RowNumbers among_different_;               // for each row, its index in different_
};

/// Like gather(), but shares the column if `rows` selects each of its rows once and in order.
VectorPtr gather_probes(const VectorPtr& column, std::span<const std::uint32_t> rows);

}  // namespace weir::rows
