#include <weir/operators/slice_chunk.hpp>

#include <algorithm>

namespace weir {

bool same_bytes(const Columns& a, const Columns& b) {
  const auto same = [](const auto& x, const auto& y) { return std::equal(x.data(), x.data() + x.size(), y.data(), y.data() + y.size()); };
  return std::ranges::equal(a.columns, b.columns,
                            [&](const Column& x, const Column& y) { return same(x.data, y.data) && same(x.ends, y.ends); });
}

}  // namespace weir
