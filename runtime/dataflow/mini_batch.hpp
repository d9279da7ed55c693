// Changes of one key often follow each other closely, and some operators cost as much for one row as for many. Such an operator can ask its
// task to collect its input for a while (task/mini_batches.hpp). That has an effect only at the head of a task, or for
// an input that the head passes on (graph/chained_readers.hpp).
#pragma once

#include <functional>
#include <optional>

#include <weir/dataflow/batch.hpp>

namespace weir {

inline constexpr std::size_t kLargestMiniBatch = 1 << 16;  // records; more would not fit into a core's cache

/// What a user may set. Without it, the task adapts both to the load.
struct MiniBatchLimits {
  Duration latency{0};
  std::size_t records = 0;
};

struct MiniBatchInput {
  std::uint32_t input = 0;
  /// Returns the net changes of a batch. If it is empty, batches are only concatenated.
  std::function<BatchPtr(BatchPtr)> consolidate = {};
  /// Whether the record at this index should be processed together with the one before it.
  bool (*continues)(const AnyBatch&, std::size_t) = nullptr;
  std::optional<MiniBatchLimits> limits = {};
  /// Returns the number of records that the operator needs in one call to be efficient, however long that call takes.
  std::function<std::size_t()> wanted_records = {};
};

}  // namespace weir
