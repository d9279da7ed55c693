// Compares packed values and rows without unpacking them, in the order of compare() in vector.hpp. Not for nested types.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include <weir/rows/view_filter.hpp>

namespace weir::rows {

/// Returns a number that never decreases as the value increases. It is 0 only for NULL. Different values may have the same number.
std::uint64_t abbreviated_key(std::string_view value, Storage storage);

/// Not thread-safe.
class PackedRowOrder {
 public:
  /// Both arguments must outlive this object.
  PackedRowOrder(const std::vector<SortColumn>& order, const Fields& fields);

  int compare(std::string_view a, std::string_view b);
  /// A row with a lower rank comes first. These two look only at the first sort column, or its abbreviated key.
  std::uint64_t rank_of_row(std::string_view row);
  std::uint64_t rank_of_key(std::uint64_t key) const;

 private:
  const std::vector<SortColumn>& order_;
  std::vector<Storage> storages_;  // of the sort columns
  RowSplitter left_;
  RowSplitter right_;
};

}  // namespace weir::rows
