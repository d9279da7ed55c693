// A reader that searches for the end of each text waits for that before it can go on, and guesses wrong how often its loop will turn.
// JsonMarks finds the ends of all texts of some rows first, in one pass without such branches. It also checks what the texts hold.
//
//   mark := a quote that is not escaped | a control character | the character behind a backslash, unless they are an escape
//
// So a text is right if the first mark behind its opening quote is a quote. Escaped characters are found as in Langdale and Lemire,
// "Parsing gigabytes of JSON per second". One thread.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include <weir/connectors/byte_masks.hpp>

namespace weir {

/// A place in a text that has been marked.
struct JsonCursor {
  /// Whether the text is one row, or whole lines that are a row each.
  enum class Rows : std::uint8_t { One, Lines };

  const char* at;
  const std::uint32_t* mark;  // the first from `at` on; behind the last come 40 that name the end
  const char* begin;
  const char* end;
  Rows rows;

  const char* marked(std::size_t ahead = 0) const { return begin + mark[ahead]; }
  /// `place` is at the end at most.
  void go_to(const char* place) {
    for (at = place; marked() < at;) ++mark;
  }
  /// Goes behind a text that stands here and is right, if `bool read(std::string_view)` takes what is between its quotes.
  template <class Read>
  bool pass_text(Read read) {
    const char* const closing = marked(1);
    if (*at != '"' || *closing != '"' || closing <= at || !read(std::string_view(at + 1, closing))) return false;
    at = closing + 1;
    mark += 2;
    return true;
  }
  /// Goes to the end of a value without marks, unless that is null.
  bool pass(const char* behind) {
    if (behind != nullptr) at = behind;
    return behind != nullptr;
  }
  /// Goes to the end of a number or word, which mostly lies `lead` bytes before the next mark, as it did the last time. Going by the mark,
  /// the processor reads on while it still looks at the digits.
  void pass_scalar(const char* behind, std::uint32_t& lead) {
    at = marked() - lead;
    std::ptrdiff_t error = at - behind;
    asm("" : "+r"(error));  // or the compiler takes `behind` for both cases
    if (error == 0) [[likely]]
      return;
    lead += static_cast<std::uint32_t>(error);
    at = behind;
  }
  /// Where the next row begins if this one ends at `place`; otherwise null.
  const char* behind_row(const char* place) const {
    if (rows == Rows::One) return place == end ? end : nullptr;
    if (*place == '\n') return place + 1;
    return *place == '\r' && place[1] == '\n' ? place + 2 : nullptr;
  }
  /// The rest of the row from `place` on, without its line end.
  std::string_view row_from(const char* place) const {
    std::string_view rest(place, end);
    if (rows == Rows::One) return rest;
    rest = rest.substr(0, rest.find('\n'));
    return rest.substr(0, rest.size() - (rest.ends_with('\r') ? 1 : 0));
  }
};

/// Finds the characters behind backslashes that are not escaped themselves, from block to block.
class JsonEscapes {
 public:
  std::uint64_t next(std::uint64_t backslashes) {
    constexpr std::uint64_t kEven = 0x5555555555555555;
    backslashes &= ~carry_;
    const std::uint64_t behind = backslashes << 1 | carry_;
    std::uint64_t even_runs = 0;  // a sum clears the runs that begin at odd places
    carry_ = __builtin_add_overflow(backslashes & ~behind & ~kEven, backslashes, &even_runs) ? 1 : 0;
    return (even_runs << 1 ^ kEven) & behind;
  }

 private:
  std::uint64_t carry_ = 0;
};

class JsonMarks {
 public:
  explicit JsonMarks(InstructionSet set) : set_(set) {}

  /// Marks a text, behind which 64 bytes can be read, and returns its beginning. That is valid until the next call.
  JsonCursor find(std::string_view text, JsonCursor::Rows rows);

  /// Of the text.
  bool has_backslashes() const { return seen_.backslashes != 0; }
  bool is_ascii() const { return seen_.beyond_ascii == 0; }

 private:
  struct Seen {
    std::size_t marks = 0;
    std::uint64_t backslashes = 0;
    std::uint64_t beyond_ascii = 0;
    JsonEscapes escapes;
  };

  template <class Masks>
  void find_in(std::string_view text, std::size_t from, std::size_t to);

  InstructionSet set_;
  std::vector<std::uint32_t> marks_;
  Seen seen_;
};

/// Whether what follows a backslash is an escape. Half a surrogate pair is one, as for all of Weir's readers.
bool is_json_escape(const char* at);

/// Of a part of a row that is JSON, which begins outside of texts.
std::uint32_t count_json_marks(std::string_view part);

}  // namespace weir
