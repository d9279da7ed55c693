#include <weir/cli/text_table.hpp>

#include <algorithm>

#include <weir/base/check.hpp>
#include <weir/cli/printable.hpp>
#include <weir/cli/text_width.hpp>

namespace weir::cli {

void TextTable::add(std::vector<std::string> cells) {
  WEIR_CHECK(cells.size() == columns_.size(), "a row has as many cells as its table has columns:", cells.size(), columns_.size());
  for (std::string& cell : cells) cell = printable(cell);
  rows_.push_back(std::move(cells));
}

std::string TextTable::text() const {
  std::vector<std::vector<std::string>> lines;
  lines.emplace_back();
  for (const Column& column : columns_) lines.front().push_back(column.title);
  lines.insert(lines.end(), rows_.begin(), rows_.end());

  std::vector<std::size_t> widths(columns_.size(), 0);
  for (const auto& line : lines) {
    for (std::size_t i = 0; i < line.size(); ++i) widths[i] = std::max(widths[i], text_width(line[i]));
  }
  std::string out;
  for (const auto& line : lines) {
    std::string row;
    for (std::size_t i = 0; i < line.size(); ++i) {
      if (i > 0 && widths[i] == 0) continue;  // an optional column without a title or values
      const std::string blanks(widths[i] - text_width(line[i]), ' ');
      row += (i == 0 ? "" : "  ") + (columns_[i].align == Align::Right ? blanks + line[i] : line[i] + blanks);
    }
    row.erase(row.find_last_not_of(' ') + 1);
    out += row + "\n";
  }
  return out;
}

}  // namespace weir::cli
