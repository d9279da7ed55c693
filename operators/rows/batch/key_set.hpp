// The values of one key column on the build side of a join, as a filter for its probe side. It is an exact bitmap for integers of a moderate
// range, and otherwise a Bloom filter, which lets about 1 % of the other values pass. Immutable.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include <weir/rows/key_index.hpp>

namespace weir::rows {

class KeySet {
 public:
  /// There must be at least one column, and all must have the same type. NULLs are left out.
  explicit KeySet(const Vectors& columns);

  /// Removes from `rows` those whose value is NULL or certainly not in the set.
  void select(const VectorPtr& values, RowNumbers& rows) const;
  /// Known only for the storage types Int32 and Int64. No value outside of it is in the set.
  const std::optional<IntegerRange>& range() const { return range_; }

 private:
  std::size_t word_of(std::uint64_t hash) const { return hash & (words_.size() - 1); }

  std::optional<IntegerRange> range_;
  bool is_bitmap_ = false;
  std::vector<std::uint64_t> words_;
};

}  // namespace weir::rows
