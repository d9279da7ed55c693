// Sources whose rows come from nowhere. Split s of S makes the rows with the numbers s, s + S, s + 2 S, …; a task has all its splits open.
#pragma once

#include <algorithm>
#include <functional>
#include <memory>

#include <weir/tables/table_nodes.hpp>

namespace weir::rows {

using OpenGenerated =
    std::function<std::unique_ptr<AnySplitReader>(std::uint32_t split, const SplitPosition& from, OperatorContext& context)>;

GraphNode generated_source(RowTypePtr type, std::uint32_t splits, OpenGenerated open);

/// The lower of two rates, where 0 is no limit.
inline double slower_rate(double a, double b) { return a == 0 || b == 0 ? a + b : std::min(a, b); }

}  // namespace weir::rows
