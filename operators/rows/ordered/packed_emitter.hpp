// Builds output batches from packed rows in state, and emits each batch as soon as it is full. Belongs to one operator.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <weir/dataflow/operator.hpp>
#include <weir/rows/row_batch.hpp>

namespace weir::rows {

/// An operator that emits rows from its state ends a step after about this many bytes, however few rows that is.
inline constexpr std::size_t kStepBytes = 2 << 20;

class PackedEmitter {
 public:
  void open(OperatorContext& context, RowTypePtr type);

  /// Adds a packed row, whose bytes must stay valid until flush().
  void add(Sign sign, std::string_view row);
  /// The same with a number as the last column. Either all rows have one, or none.
  void add(Sign sign, std::string_view row, std::int64_t number) {
    numbers_.push(number);
    add(sign, row);
  }
  /// Copies the bytes, for a row that may change before flush().
  void add_copy(Sign sign, std::string_view row);
  void flush();

 private:
  struct Copy {
    std::size_t row = 0;
    std::size_t begin = 0;  // the offset in copied_
  };

  OperatorContext* context_ = nullptr;
  RowTypePtr type_;
  std::size_t full_ = 0;  // the batch size in rows
  std::vector<std::string_view> rows_;
  std::vector<Sign> signs_;
  Vector numbers_{Storage::Int64};
  std::vector<Copy> copies_;
  std::string copied_;
};

/// Unpacks rows into columns, and leaves the views empty.
Vectors unpacked_columns(std::span<const Field> fields, std::vector<std::string_view>& rows);

}  // namespace weir::rows
