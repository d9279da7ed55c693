#include <weir/rows/view_order.hpp>

#include <algorithm>
#include <compare>
#include <limits>

#include <weir/rows/over_operators.hpp>

namespace weir::rows {
namespace {

Int128 packed_measure(std::string_view value, Storage storage) {
  return storage <= Storage::Int128 ? packed_integer_in(value) : measure_of_real(packed_real_in(value));
}

}  // namespace

std::uint64_t abbreviated_key(std::string_view value, Storage storage) {
  if (value.front() == '\0') return 0;
  std::uint64_t key = 0;
  if (storage == Storage::Text) {
    const std::string_view text = packed_text_in(value);
    for (std::size_t i = 0; i < sizeof key; ++i) key = key << 8 | (i < text.size() ? static_cast<std::uint8_t>(text[i]) : 0U);
  } else {
    using Limits = std::numeric_limits<std::int64_t>;
    key = static_cast<std::uint64_t>(std::clamp<Int128>(packed_measure(value, storage), Limits::min(), Limits::max()) - Limits::min());
  }
  return std::max<std::uint64_t>(key, 1);
}

PackedRowOrder::PackedRowOrder(const std::vector<SortColumn>& order, const Fields& fields)
    : order_(order),
      storages_(mapped(order, [&](const SortColumn& key) { return fields[key.column].type.storage(); })),
      left_(fields, width_for(mapped(order, &SortColumn::column))),
      right_(left_) {}

int PackedRowOrder::compare(std::string_view a, std::string_view b) {
  left_.split(a);
  right_.split(b);
  for (std::size_t i = 0; i < order_.size(); ++i) {
    const std::string_view left = left_[order_[i].column];
    const std::string_view right = right_[order_[i].column];
    if (left == right) continue;
    if (left.front() == '\0' || right.front() == '\0') return (left.front() == '\0') == order_[i].nulls_last ? 1 : -1;
    const std::strong_ordering found = storages_[i] == Storage::Text
                                           ? packed_text_in(left) <=> packed_text_in(right)
                                           : packed_measure(left, storages_[i]) <=> packed_measure(right, storages_[i]);
    if (std::is_neq(found)) return std::is_lt(found) == order_[i].descending ? 1 : -1;
  }
  return 0;
}

std::uint64_t PackedRowOrder::rank_of_row(std::string_view row) {
  left_.split(row);
  return rank_of_key(abbreviated_key(left_[order_.front().column], storages_.front()));
}

std::uint64_t PackedRowOrder::rank_of_key(std::uint64_t key) const {
  const SortColumn& first = order_.front();
  return (key == 0 ? first.nulls_last : first.descending) ? ~key : key;
}

}  // namespace weir::rows
