// A hash join reads its build side first, and then knows which keys can match. A runtime filter passes these keys to the scans of its probe
// side, which drop other rows before they are decoded, shuffled or aggregated.
//
// The filter is an optimization only, so it has no state and is not part of the job graph: the factories of the operators share it. It is
// complete when all tasks of the join have published their keys, which happens only if they run in this process.
#pragma once

#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <vector>

#include <weir/dataflow/operator.hpp>
#include <weir/rows/key_set.hpp>

namespace weir::rows {

/// Thread-safe.
class RuntimeFilter {
 public:
  /// The keys of one task.
  struct Part {
    KeyOwnership ownership;
    VectorPtr keys;  // null if any key may match
  };
  /// Shared with the scans. Null if any key may match.
  using Keys = std::shared_ptr<const KeySet>;

  /// The part counts for as long as the caller keeps it, so a restarted job does not see the keys of its previous attempt.
  void publish(const std::shared_ptr<const Part>& part);
  /// Returns nullopt while the filter is incomplete. `wake`, if set, is then called when the next part is published.
  std::optional<Keys> keys(const Waker& wake = {});

 private:
  std::mutex mutex_;
  std::vector<std::weak_ptr<const Part>> parts_;
  std::weak_ptr<const KeySet> keys_;  // made from the current parts
  std::vector<Waker> waiting_;
};

struct ColumnFilter {
  std::uint32_t column = 0;
  std::shared_ptr<RuntimeFilter> filter;  // shared by the join and the scans
};

/// Applies the runtime filters of a scan in one task, the most selective first. A filter that drops few rows is suspended for a while. Not
/// thread-safe.
class RuntimeFilters {
 public:
  struct Active {
    std::uint32_t column = 0;
    RuntimeFilter::Keys keys;
    std::uint64_t tested = 0;
    std::uint64_t passed = 0;
    std::uint32_t suspended = 0;  // the number of batches that it will not test
  };

  explicit RuntimeFilters(std::vector<ColumnFilter> filters) : pending_(std::move(filters)) {}

  /// Returns the complete filters. Call it once for each batch, and then select() for each of them that is not suspended.
  std::span<Active> next_batch();
  static void select(Active& filter, const VectorPtr& values, RowNumbers& rows);

 private:
  std::vector<ColumnFilter> pending_;
  std::vector<Active> active_;
};

}  // namespace weir::rows
