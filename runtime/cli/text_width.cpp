#include <weir/cli/text_width.hpp>

#include <clocale>
#include <cwchar>

namespace weir::cli {
namespace {

struct Extent {
  std::size_t bytes = 0;
  std::size_t columns = 0;
};

/// Returns the extent of the first character, according to the C library's tables.
Extent character_extent(std::string_view text) {
  if (static_cast<unsigned char>(text.front()) < 0x80) return {1, 1};
  static const auto kUtf8 = ::newlocale(LC_CTYPE_MASK, "C.UTF-8", nullptr);
  const auto before = ::uselocale(kUtf8);
  wchar_t character = 0;
  std::mbstate_t state{};
  const std::size_t bytes = std::mbrtowc(&character, text.data(), text.size(), &state);
  const int columns = ::wcwidth(character);
  ::uselocale(before);
  if (bytes > text.size()) return {1, 1};
  return {bytes, columns < 0 ? 1 : static_cast<std::size_t>(columns)};
}

/// Returns the extent of the longest prefix that fits.
Extent fitting_extent(std::string_view text, std::size_t columns) {
  Extent taken;
  while (taken.bytes < text.size()) {
    const Extent next = character_extent(text.substr(taken.bytes));
    if (next.columns > columns - taken.columns) break;
    taken = {taken.bytes + next.bytes, taken.columns + next.columns};
  }
  return taken;
}

}  // namespace

std::size_t text_width(std::string_view text) { return fitting_extent(text, std::string_view::npos).columns; }

std::string cut_to(std::string_view text, std::size_t columns) {
  if (fitting_extent(text, columns).bytes == text.size()) return std::string(text);
  if (columns == 0) return "";
  return std::string(text.substr(0, fitting_extent(text, columns - 1).bytes)) + "…";
}

std::string left_aligned(std::string_view text, std::size_t columns) {
  const std::string cut = cut_to(text, columns);
  return cut + std::string(columns - text_width(cut), ' ');
}

std::string right_aligned(std::string_view text, std::size_t columns) {
  const std::string cut = cut_to(text, columns);
  return std::string(columns - text_width(cut), ' ') + cut;
}

std::vector<std::string> wrapped(std::string_view text, std::size_t columns, std::size_t most_lines) {
  std::vector<std::string> lines;
  while (!text.empty() && lines.size() < most_lines) {
    const std::size_t fits = fitting_extent(text, columns).bytes;
    if (fits == text.size() || fits == 0 || lines.size() + 1 == most_lines) {
      lines.push_back(cut_to(text, columns));
      break;
    }
    std::size_t blank = text.rfind(' ', fits);
    if (blank != std::string_view::npos && blank > 0 && text.substr(blank).starts_with(" %")) blank = text.rfind(' ', blank - 1);
    const bool at_blank = blank != std::string_view::npos && blank > 0;
    lines.emplace_back(text.substr(0, at_blank ? blank : fits));
    text.remove_prefix(at_blank ? blank + 1 : fits);
  }
  return lines;
}

}  // namespace weir::cli
