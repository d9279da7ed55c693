// The JSON parsers read many lines together faster than one by one (fast_json_rows.hpp). JoinedValues gives messages that fast path: it
// copies their values into one text, a line for each. One thread.
#pragma once

#include <string>
#include <vector>

#include <weir/connectors/raw_message.hpp>

namespace weir::messaging {

class JoinedValues {
 public:
  /// Returns what Decoder::decode() does. `decode_lines(text, messages)` decodes some messages from their lines, stops before the first
  /// that it cannot take, and returns their count. `decode_one(message)` gets all others, and returns false if it is not ready.
  template <class DecodeLines, class DecodeOne>
  std::size_t decode(Messages messages, DecodeLines decode_lines, DecodeOne decode_one) {
    std::size_t next = 0;
    while (next < messages.size()) {
      const std::size_t first = next;
      const std::size_t end = first + join(messages.subspan(first));
      std::size_t fast = 0;
      do {
        if (next < end) {
          const std::size_t count =
              decode_lines(std::string_view(lines_).substr(begins_[next - first]), messages.subspan(next, end - next));
          fast += count;
          next += count;
          if (next == end) break;
        }
        if (!decode_one(messages[next])) return next;
      } while (++next < end);
      if (end > first) back_off_unless(2 * fast >= end - first);
    }
    return next;
  }

 private:
  /// Joins the values of the leading messages that are single lines, and returns their count.
  std::size_t join(Messages messages);
  void back_off_unless(bool was_worthwhile);

  std::string lines_;
  std::vector<std::size_t> begins_;
  std::size_t backoff_ = 0;  // messages to decode one by one before the fast path is tried again; doubles while that takes few
  std::size_t backoff_left_ = 0;
};

}  // namespace weir::messaging
