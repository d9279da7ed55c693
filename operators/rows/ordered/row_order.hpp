// ORDER BY within a partition. Ties are broken by arrival, so the order is total. A value type.
#pragma once

#include <cstdint>
#include <vector>

#include <weir/rows/sort_key.hpp>

namespace weir::rows {

struct RowOrder {
  enum class Ties : std::uint8_t { EarlierFirst, LaterFirst };

  std::vector<SortColumn> columns = {};
  Ties ties = Ties::EarlierFirst;

  friend bool operator==(const RowOrder&, const RowOrder&) = default;
};

}  // namespace weir::rows
