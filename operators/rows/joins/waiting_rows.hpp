// Batches that a lookup join has accepted but cannot join yet. They are few, so each checkpoint contains all of them, and each task of the
// next run picks the rows of its key groups, in order. Rows that are not hash-partitioned count as belonging to their task's first key
// group, unless their split is known: they then move with it (graph/split_order.hpp). An annotation has the splits.
//
//   item := (key group, layout_of() the columns, sign, packed row)
//   run  := (key group, number of its next items, their split number)
//
// Not thread-safe.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include <weir/rows/join_spec.hpp>

namespace weir::rows {

class WaitingRows {
 public:
  /// Declares its state, and restores the rows from the checkpoint.
  void open(OperatorState& state, RowTypePtr type, ColumnList partitioned_by);
  /// Call these from the Operator functions of the same names.
  void catch_up();
  void before_snapshot();

  std::deque<BatchPtr>& batches() { return batches_; }
  const std::deque<BatchPtr>& batches() const { return batches_; }

 private:
  using Item = std::tuple<std::uint32_t, std::uint32_t, std::int8_t, std::string>;
  using Run = std::tuple<std::uint32_t, std::uint64_t, std::optional<std::uint64_t>>;

  RowTypePtr type_;
  ColumnList partitioned_by_;
  StateScope scope_;
  std::vector<Item>* items_ = nullptr;
  std::vector<Run>* runs_ = nullptr;
  std::deque<BatchPtr> batches_;
};

}  // namespace weir::rows
