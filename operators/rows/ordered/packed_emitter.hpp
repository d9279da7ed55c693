// Makes batches of rows that come out of state, and sends each as soon as it is full. Belongs to one operator.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <weir/dataflow/operator.hpp>
#include <weir/rows/row_batch.hpp>

namespace weir::rows {

/// An operator that sends rows from its state ends a step after about so many bytes of them, however few they are.
inline constexpr std::size_t kStepBytes = 2 << 20;

class PackedEmitter {
 public:
  void open(OperatorContext& context, RowTypePtr type);

  /// Borrows a packed row until flush().
  void add(Sign sign, std::string_view row);
  /// The same with a number as its last column. All rows have one, or none has.
  void add(Sign sign, std::string_view row, std::int64_t number) {
    numbers_.push(number);
    add(sign, row);
  }
  /// For a row that will not stay as it is.
  void add_copy(Sign sign, std::string_view row);
  void flush();

 private:
  struct Copy {
    std::size_t row = 0;
    std::size_t begin = 0;  // in copied_
  };

  OperatorContext* context_ = nullptr;
  RowTypePtr type_;
  std::size_t full_ = 0;  // rows
  std::vector<std::string_view> rows_;
  std::vector<Sign> signs_;
  Vector numbers_{Storage::Int64};
  std::vector<Copy> copies_;
  std::string copied_;
};

/// The columns of packed rows. Leaves the views empty.
Vectors unpacked_columns(std::span<const Field> fields, std::vector<std::string_view>& rows);

}  // namespace weir::rows
