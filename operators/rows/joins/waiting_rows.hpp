// Batches that a lookup join has taken and cannot join yet. They are few, so each checkpoint has them all, and every task of the next run
// picks those of its key groups, in order. Rows that are not dealt by columns count as those of their task's first group.
//
//   item := (key group, layout_of() the columns, sign, packed row)
//
// One thread.
#pragma once

#include <cstdint>
#include <deque>
#include <string>
#include <tuple>
#include <vector>

#include <weir/rows/join_spec.hpp>

namespace weir::rows {

class WaitingRows {
 public:
  /// Declares its state, and takes in what the checkpoint has.
  void open(OperatorState& state, RowTypePtr type, ColumnList dealt_by);
  /// For the calls of Operator that have these names.
  void catch_up();
  void before_snapshot();

  std::deque<BatchPtr>& batches() { return batches_; }
  const std::deque<BatchPtr>& batches() const { return batches_; }

 private:
  using Item = std::tuple<std::uint32_t, std::uint32_t, std::int8_t, std::string>;

  RowTypePtr type_;
  ColumnList dealt_by_;
  KeyOwnership ownership_;
  std::vector<Item>* items_ = nullptr;
  std::deque<BatchPtr> batches_;
};

}  // namespace weir::rows
