#include <weir/connectors/json_line_scanner.hpp>

#include <weir/connectors/text_lines.hpp>

namespace weir {
namespace {

// A stored position in compressed text counts parts, so these two are part of the checkpoint format.
constexpr std::size_t kArrayPartElements = 1024;    // an ordinary batch
constexpr std::size_t kArrayPartBytes = 256 << 10;  // far below the longest row

}  // namespace

std::size_t JsonPartRule::row_end(std::string_view bytes) {
  if (std::exchange(has_ended, false)) row = {.follows_part = row.is_continued};
  std::size_t at = 0;
  for (; at < bytes.size() && bytes[at] != '\n' && (row.first == '\0' || row.depth > 0); ++at) {
    const char c = bytes[at];
    if (row.depth > 0) {
      if (!ends_part(c)) continue;
      has_ended = row.is_continued = true;
      return at;
    }
    if (c == ' ' || c == '\t' || c == '\r') continue;
    row.first = c;
    row.is_array = c == '[' || (c == ',' && (row.follows_part || row.is_first_row));
    row.depth = row.is_array ? 1 : 0;
  }
  const std::size_t end = LineRule().row_end(bytes.substr(at));
  has_ended = end != std::string_view::npos;
  return has_ended ? at + end : end;
}

bool JsonPartRule::ends_part(char c) {
  ++row.bytes;
  if (row.in_string) {
    if (!std::exchange(row.is_escaped, c == '\\' && !row.is_escaped)) row.in_string = c != '"';
    return false;
  }
  row.in_string = c == '"';
  if (c == '{' || c == '[') ++row.depth;
  else if (c == '}' || c == ']') --row.depth;
  return c == ',' && row.depth == 1 && (++row.commas == kArrayPartElements || row.bytes > kArrayPartBytes);
}

std::optional<Row> JsonLineScanner::next() {
  std::optional<Row> row = scanner_.next();
  if (!row) return row;
  const JsonPartRule::Syntax& syntax = scanner_.rule().row;
  elements_ = syntax.commas + (syntax.is_continued ? 0 : 1);
  // The first row may instead be a malformed line that begins with a comma. It counts as a part only if it ends like one.
  const bool continues = syntax.is_array && row->text.starts_with(',') && (syntax.follows_part || syntax.is_continued || syntax.depth == 0);
  if (row->cut || !(continues || syntax.is_continued)) return row;
  part_ = row->text;
  if (continues) part_.front() = '[';
  if (syntax.is_continued) part_ += ']';
  return Row{part_, row->begin};
}

}  // namespace weir
