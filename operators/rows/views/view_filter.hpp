// Evaluates the tests and the projection of a ViewScan on packed rows, without unpacking them. Not thread-safe.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include <weir/rows/like_pattern.hpp>
#include <weir/rows/view_requests.hpp>

namespace weir::rows {

/// Returns how many values of a row must be split to reach these columns.
inline std::size_t width_for(const ColumnList& columns) { return columns.empty() ? 0 : std::size_t{std::ranges::max(columns)} + 1; }

/// These three read a packed value that is not NULL.
inline Int128 packed_integer_in(std::string_view value) {
  if (value.size() > 1 + sizeof(std::uint64_t)) return unpack_integer(value);
  std::uint64_t zigzag = 0;
  for (std::size_t i = value.size(); --i > 0;) zigzag = zigzag << 8 | static_cast<std::uint8_t>(value[i]);
  return static_cast<std::int64_t>(zigzag >> 1 ^ (0 - (zigzag & 1)));
}

inline double packed_real_in(std::string_view value) {
  double number = 0;
  value.copy(reinterpret_cast<char*>(&number), sizeof number, 1);
  return number;
}

inline std::string_view packed_text_in(std::string_view value) {
  while ((value.front() & 0x80) != 0) value.remove_prefix(1);
  return value.substr(1);
}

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

  /// The number of tests, with all their parts.
  std::size_t cost() const { return cost_; }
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
    std::optional<LikePattern> pattern = {};
    std::vector<Test> parts = {};

    bool passes(const RowSplitter& row) const;
    bool parts_pass(const RowSplitter& row) const;
  };

  Test prepare(const ColumnTest& test, const Fields& fields);

  const ColumnList& columns_;
  std::size_t cost_ = 0;  // prepare() sets these two
  std::size_t tested_width_ = 0;
  std::vector<Test> tests_;
  RowSplitter tested_;
  RowSplitter projected_;
};

}  // namespace weir::rows
