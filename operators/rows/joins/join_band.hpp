// The bounds that a join's condition puts on a right column minus a left column, as in `b.ts > a.ts AND b.ts < a.ts + INTERVAL '5' SECOND`.
// Among rows sorted by that column, the matches of a row are then contiguous. A value type.
#pragma once

#include <array>
#include <optional>

#include <weir/rows/join_spec.hpp>

namespace weir::rows {

/// The bounds are in the storage units of the columns, which may be integers, decimals, dates or times.
struct JoinBand {
  std::array<std::uint32_t, 2> columns = {};  // each as an index within its own side
  std::optional<Int128> least = {};
  std::optional<Int128> most = {};
  /// A value of larger magnitude may overflow in the condition, so the bounds do not apply to it.
  std::optional<Int128> largest = {};

  /// Returns the band of the column pair with the most bounds, or nullopt if the condition compares no such pair.
  static std::optional<JoinBand> of(const JoinSpec& spec);

  bool holds_for(Int128 value) const { return !largest || (value <= *largest && value >= -*largest); }
};

}  // namespace weir::rows
