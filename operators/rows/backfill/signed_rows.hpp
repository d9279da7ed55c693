// Collects packed rows with their signs for one batch. Not thread-safe.
#pragma once

#include <weir/dataflow/operator.hpp>
#include <weir/rows/packed_rows.hpp>
#include <weir/rows/row_batch.hpp>

namespace weir::rows {

class SignedRows {
 public:
  SignedRows(RowTypePtr type, std::uint32_t port) : type_(std::move(type)), port_(port) {}

  /// A negative number adds retractions.
  void add(std::string_view row, std::int64_t copies) {
    for (std::int64_t left = std::abs(copies); left > 0; --left) {
      rows_.add(row);
      signs_.push_back(copies > 0 ? Sign{1} : Sign{-1});
    }
  }
  std::size_t size() const { return signs_.size(); }

  void emit(OperatorContext& context) {
    if (signs_.empty()) return;
    RowBatchPtr batch = make_batch(type_, rows_.take(type_->fields()), signs_.size());
    if (type_->has_signs()) batch->signs = signs_;
    signs_.clear();
    context.emit(port_, std::move(batch));
  }

 private:
  RowTypePtr type_;
  std::uint32_t port_;
  CopiedRows rows_;
  std::vector<Sign> signs_;
};

/// Returns a partitioning hash that the task owns, for entries that belong to the task and not to a key.
inline std::uint64_t own_hash(const StateScope& scope) {
  return ((std::uint64_t{scope.ownership.range.first} << 32U) / scope.ownership.groups + 1) << 32U;
}

}  // namespace weir::rows
