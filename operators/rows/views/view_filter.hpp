// Evaluates the tests and the projection of a ViewScan on packed rows, without unpacking them. Not thread-safe.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include <weir/rows/view_requests.hpp>

namespace weir::rows {

/// Finds the first values of packed rows.
class RowSplitter {
 public:
  /// The fields must outlive this object.
  RowSplitter(const Fields& fields, std::size_t width);

  /// Returns the size of these values together.
  std::size_t split(std::string_view row) {
    const std::size_t size = row.size();
    for (Column& column : columns_) {
      const std::size_t bytes = row.empty() ? kLongTag : std::max<std::size_t>(static_cast<std::uint8_t>(row.front()), 1);
      if (column.tag_is_size && bytes < kLongTag && bytes <= row.size()) [[likely]] {
        column.value = row.substr(0, bytes);
        row.remove_prefix(bytes);
      } else {
        std::string_view rest = row;  // so that `row` stays in registers
        column.value = take_value(rest, *column.type);
        row = rest;
      }
    }
    return size - row.size();
  }
  /// A value of the row that was split last.
  std::string_view operator[](std::uint32_t column) const { return columns_[column].value; }

 private:
  static constexpr std::size_t kLongTag = 0x80;  // the first byte of a varint that has more
  struct Column {
    const DataType* type;
    bool tag_is_size;
    std::string_view value = {};
  };

  std::vector<Column> columns_;
};

class ViewFilter {
 public:
  /// Both arguments must outlive this object.
  ViewFilter(const ViewScan& scan, const Fields& fields);

  bool passes(std::string_view row);
  /// Appends the scan's columns of a row.
  void project(std::string_view row, std::string& out);

 private:
  struct Test {
    std::uint32_t column = 0;
    ColumnTest::Kind kind = ColumnTest::Kind::In;
    Storage storage = Storage::Text;
    std::vector<std::string_view> values = {};  // ascending
    Int128 integer = 0;                         // the first value, if it is stored as an integer

    bool passes(std::string_view value) const;
  };

  const ColumnList& columns_;
  std::vector<Test> tests_;
  RowSplitter tested_;
  RowSplitter projected_;
};

}  // namespace weir::rows
