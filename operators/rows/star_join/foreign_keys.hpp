// Extracts from a stored row of a star join's input the keys by which it refers to broadcast inputs. Not thread-safe.
#pragma once

#include <weir/rows/packed_rows.hpp>
#include <weir/rows/star_join.hpp>

namespace weir::rows {

class ForeignKeys {
 public:
  ForeignKeys(const StarJoinSpec& spec, std::uint32_t input)
      : type_(spec.inputs[input].type), values_(spec.inputs[input].stored), columns_(spec.inputs.size()), composite_(spec.inputs.size()) {
    for (std::uint32_t child = input + 1; child < spec.inputs.size(); ++child) {
      if (spec.inputs[child].parent != input || !spec.inputs[child].is_broadcast) continue;
      children_.push_back(child);
      columns_[child] = spec.inputs[child].parent_key;
    }
  }

  /// The numbers of those inputs.
  const std::vector<std::uint32_t>& children() const { return children_; }

  /// Borrows the row.
  void assign(std::string_view row) {
    if (children_.empty()) return;
    for (std::size_t column = 0; column < values_.size(); ++column) values_[column] = take_value(row, type_->fields()[column].type);
  }

  /// Returns the packed key, which is valid until the next call for this child.
  std::string_view of(std::uint32_t child) {
    if (columns_[child].size() == 1) return values_[columns_[child].front()];
    std::string& key = composite_[child];
    key.clear();
    for (const std::uint32_t column : columns_[child]) key += values_[column];
    return key;
  }

 private:
  RowTypePtr type_;
  std::vector<std::uint32_t> children_;
  std::vector<std::string_view> values_;
  std::vector<ColumnList> columns_;  // by child, as is the next
  std::vector<std::string> composite_;
};

}  // namespace weir::rows
