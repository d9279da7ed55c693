#include <weir/connectors/fast_json_rows.hpp>

#include <algorithm>

namespace weir {

std::string_view FastJsonRows::padded(const Row& row) {
  if (row.behind >= usual_json::kPadding) return row.text;
  if (padded_.size() < row.text.size() + usual_json::kPadding) padded_.resize(2 * row.text.size() + usual_json::kPadding);
  return {padded_.data(), row.text.copy(padded_.data(), row.text.size())};
}

void FastJsonRows::make_room(std::size_t bytes) {
  if (room_.size() < bytes) room_.resize(bytes);
}

std::span<const std::uint32_t> FastJsonRows::find_lines(std::string_view text, std::size_t most, Block& block) {
  text.remove_suffix(std::min(text.size(), usual_json::kPadding));
  const std::span<const std::uint32_t> feeds = feeds_.find(text, std::min(most, block_rows_));
  std::size_t bytes = 0;
  for (const std::uint32_t feed : feeds) {
    block.cursors.at[block.count] = text.data() + bytes;
    block.cursors.end[block.count++] = text.data() + feed - (feed > bytes && text[feed - 1] == '\r' ? 1 : 0);
    bytes = feed + 1;
  }
  block.allows_lockstep = !shapes_.spans_lines() && !projection_.spans_lines() && (feeds_.is_ascii() || is_utf8(text.substr(0, bytes)));
  make_room(bytes + usual_json::kPadding);
  return feeds;
}

}  // namespace weir
