// Rows for people: columns as wide as what is in them, numbers to the right. A value.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace weir::cli {

class TextTable {
 public:
  enum class Align : std::uint8_t { Left, Right };
  struct Column {
    std::string title;
    Align align = Align::Left;
  };

  explicit TextTable(std::vector<Column> columns) : columns_(std::move(columns)) {}

  /// As many cells as there are columns.
  void add(std::vector<std::string> cells);
  bool empty() const { return rows_.empty(); }
  std::string text() const;

 private:
  std::vector<Column> columns_;
  std::vector<std::vector<std::string>> rows_;
};

constexpr auto kRight = TextTable::Align::Right;

}  // namespace weir::cli
