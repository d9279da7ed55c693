// The fast path (RowParser::parse_usual_rows()) for formats whose rows are plain lines. Line feeds are located several kilobytes at a time,
// because a separate search for each would mispredict whenever line lengths vary.
#pragma once

#include <array>
#include <span>

#include <weir/connectors/format.hpp>
#include <weir/connectors/instruction_set.hpp>
#include <weir/connectors/row_set.hpp>

namespace weir {

class LineFeeds {
 public:
  explicit LineFeeds(InstructionSet set = chosen_instruction_set()) : set_(set) {}

  /// Where the first line feeds of a text are, up to `most`; valid until the next call. Those in its last 64 bytes may be left.
  std::span<const std::uint32_t> find(std::string_view text, std::size_t most = kLockstepRows);
  /// True only if the lines of the last call are ASCII.
  bool is_ascii() const { return beyond_ascii_ == 0; }

 private:
  InstructionSet set_;
  std::array<std::uint32_t, kLockstepRows + 64> feeds_;
  std::uint64_t beyond_ascii_ = 0;
  bool are_long_ = false;  // the last lines
};

/// Calls `bool read(const Row&)` for up to `most` whole lines from the beginning of the text, until one is empty or refused. The rows
/// have no position.
template <class Read>
ParsedRows for_fast_lines(std::string_view text, std::size_t most, Read read, LineFeeds feeds = LineFeeds()) {
  ParsedRows done;
  while (done.rows < most) {
    const std::string_view rest = text.substr(done.bytes, kMaxRowBytes);
    std::size_t begin = 0;
    for (const std::uint32_t feed : feeds.find(rest)) {
      const std::size_t size = feed - begin - (feed > 0 && rest[feed - 1] == '\r' ? 1 : 0);
      if (done.rows == most || size == 0 || !read(Row{.text = {rest.data() + begin, size}, .behind = rest.size() - begin - size}))
        return done;
      done.lines = ++done.rows;
      done.bytes += feed + 1 - std::exchange(begin, feed + 1);
    }
    if (begin == 0) break;
  }
  return done;
}

}  // namespace weir
