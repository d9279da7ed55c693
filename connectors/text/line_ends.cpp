#include <weir/connectors/line_ends.hpp>

#include <algorithm>

namespace weir {

bool lines_end_in_cr(std::string_view text) {
  const std::string_view head = text.substr(0, text.find('\n') < kShortHeadBytes ? kShortHeadBytes : kLongHeadBytes);
  if (head.find('\r') == std::string_view::npos) return false;
  bool quoted = false;
  bool found = false;
  for (std::size_t i = 0; i < head.size(); ++i) {
    if (head[i] == '"') quoted = !quoted;
    if (head[i] == '\n' && (!quoted || head[i - 1] == '\r')) return false;
    found = found || (head[i] == '\r' && !quoted && i + 1 < head.size());  // an LF may follow the last one
  }
  return found;
}

void replace_cr_by_lf(std::string& text) { std::ranges::replace(text, '\r', '\n'); }

}  // namespace weir
