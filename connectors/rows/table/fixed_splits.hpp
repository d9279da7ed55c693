// Sources whose splits are known when the job is planned, and whose readers share no state.
#pragma once

#include <weir/tables/table_nodes.hpp>

namespace weir::rows {

struct FixedSplits {
  RowTypePtr type;
  std::vector<std::string> names;
  /// Each task has its own copy of the function, so a reader may borrow what it captures.
  std::function<std::unique_ptr<AnySplitReader>(const std::string& split, const SplitPosition& from, OperatorContext& context)> open;
  std::size_t concurrent = 1;              // how many splits a task has open at once
  std::function<void()> check_input = {};  // before a fresh start; see start_check.hpp
};

/// "0", "1", and so on.
std::vector<std::string> numbered_splits(std::size_t count);

/// The node is rereadable.
GraphNode fixed_splits_node(FixedSplits splits);

}  // namespace weir::rows
