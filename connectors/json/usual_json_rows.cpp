#include <weir/connectors/usual_json_rows.hpp>

#include <algorithm>

namespace weir {

std::string_view UsualJsonRows::padded(const Row& row) {
  if (row.behind >= usual_json::kPadding) return row.text;
  if (padded_.size() < row.text.size() + usual_json::kPadding) padded_.resize(2 * row.text.size() + usual_json::kPadding);
  return {padded_.data(), row.text.copy(padded_.data(), row.text.size())};
}

void UsualJsonRows::make_room(std::string_view text) {
  if (room_.size() < text.size() + usual_json::kPadding) room_.resize(2 * text.size() + usual_json::kPadding);
}

std::string_view UsualJsonRows::next_lines(std::string_view text, const ParsedRows& done, std::size_t most) {
  constexpr std::size_t kLeastBytes = 1 << 10;  // at first, since the next row may be a bad one
  constexpr std::size_t kMostBytes = 16 << 10;  // which lie in a core's first cache, with their marks
  if (text.size() <= done.bytes + usual_json::kPadding) return {};
  text = text.substr(done.bytes, text.size() - done.bytes - usual_json::kPadding);
  const std::size_t needed = done.rows == 0 ? 0 : std::min(most - done.rows, 8 * done.rows) * (done.bytes / done.rows);
  std::size_t feed = text.find('\n', std::clamp(needed, kLeastBytes, kMostBytes));
  if (feed == std::string_view::npos) feed = text.rfind('\n');
  return text.substr(0, feed + 1);
}

std::optional<JsonCursor> UsualJsonRows::mark(std::string_view text, JsonCursor::Rows rows, Encoding encoding) {
  if (!shapes_.useful() || shapes_.empty() || (rows == JsonCursor::Rows::Lines && shapes_.spans_lines())) return std::nullopt;
  const JsonCursor cursor = marks_.find(text, rows);
  return encoding == Encoding::Checked || marks_.is_ascii() || is_utf8(text) ? std::optional(cursor) : std::nullopt;
}

}  // namespace weir
