// Makes batches of rows that come out of state, and sends each as soon as it is full. Belongs to one operator.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <weir/dataflow/operator.hpp>
#include <weir/rows/row_batch.hpp>

namespace weir::rows {

class PackedEmitter {
 public:
  void open(OperatorContext& context, RowTypePtr type);

  /// Copies a packed row.
  void add(Sign sign, std::string_view row) {
    bytes_ += row;
    end_row(sign);
  }
  /// The same with a number as its last column.
  void add(Sign sign, std::string_view row, std::int64_t number);
  void flush();

 private:
  void end_row(Sign sign);

  OperatorContext* context_ = nullptr;
  RowTypePtr type_;
  std::size_t full_ = 0;  // rows
  std::string bytes_;
  std::vector<std::size_t> ends_;
  std::vector<Sign> signs_;
  std::vector<std::string_view> rows_;
};

/// The columns of packed rows. Leaves the views empty.
Vectors unpacked_columns(const Fields& fields, std::vector<std::string_view>& rows);

}  // namespace weir::rows
