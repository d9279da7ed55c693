#include <weir/connectors/json_marks.hpp>

#include <algorithm>

#include <weir/connectors/json_usual.hpp>

namespace weir {
namespace {

/// Those of the characters behind backslashes that make no escape.
[[gnu::noinline]] std::uint64_t wrong_escapes(const char* at, std::uint64_t escaped) {
  std::uint64_t wrong = 0;
  for (; escaped != 0; escaped &= escaped - 1) {
    const int place = std::countr_zero(escaped);
    wrong |= std::uint64_t{!is_json_escape(at + place)} << place;
  }
  return wrong;
}

}  // namespace

template <class Masks>
void JsonMarks::find_in(std::string_view text, std::size_t from, std::size_t to) {
  static constexpr CharacterSet kCommonEscapes(R"("\/fnrt)");
  Seen seen = seen_;
  std::uint32_t* next = marks_.data() + seen.marks;
  const auto mark = [&](std::uint64_t within) {
    const char* const at = text.data() + from;
    const std::uint64_t backslashes = Masks::equal(at, '\\') & within;
    // With bit 1 flipped a quote comes right behind the control characters, and with bit 7 these are the least.
    std::uint64_t marks = Masks::below(at, -128 + 0x21, -128 + 2);
    seen.beyond_ascii |= Masks::beyond_ascii(at) & within;
    seen.backslashes |= backslashes;
    if (seen.backslashes != 0) {
      const std::uint64_t escaped = seen.escapes.next(backslashes);
      const std::uint64_t rare = escaped & ~Masks::among(at, kCommonEscapes);
      marks &= ~escaped;
      if (rare != 0) [[unlikely]]
        marks |= wrong_escapes(at, rare);
    }
    next = Masks::write_indexes(next, marks & within, static_cast<std::uint32_t>(from));
  };
  for (; from + kMaskBytes <= to; from += kMaskBytes) mark(~std::uint64_t{0});
  if (from < to) mark(first_bits(to - from));
  seen.marks = static_cast<std::size_t>(next - marks_.data());
  seen_ = seen;
}

JsonCursor JsonMarks::find(std::string_view text, JsonCursor::Rows rows) {
  constexpr std::size_t kPartBytes = 8 << 10;  // that there is room for, were each a mark
  constexpr std::size_t kEndMarks = 40;        // more than a stretch of 32 bytes and its value have
  seen_ = {};
  std::size_t from = 0;
  do {
    const std::size_t to = std::min(from + kPartBytes, text.size());
    const std::size_t room = seen_.marks + to - from + 2 * kMaskBytes;
    if (marks_.size() < room) marks_.resize(room + seen_.marks);
    with_masks(set_, [=, this]<class Masks>(Masks) { find_in<Masks>(text, from, to); });
    from = to;
  } while (from < text.size());
  std::fill_n(marks_.data() + seen_.marks, kEndMarks, static_cast<std::uint32_t>(text.size()));
  return {text.data(), marks_.data(), text.data(), text.data() + text.size(), rows};
}

bool is_json_escape(const char* at) {
  static constexpr std::array<std::uint8_t, 256> kIsHex = [] {
    std::array<std::uint8_t, 256> is_hex{};
    for (const char c : std::string_view("0123456789abcdefABCDEF")) is_hex[static_cast<unsigned char>(c)] = 1;
    return is_hex;
  }();
  const auto hex = [at](int index) { return kIsHex[static_cast<unsigned char>(at[index])]; };
  return *at == 'u' ? (hex(1) & hex(2) & hex(3) & hex(4)) != 0 : usual_json::unescaped(*at) != '\0';
}

std::uint32_t count_json_marks(std::string_view part) {
  std::uint32_t marks = 0;
  for (std::size_t i = 0; i < part.size(); ++i) {
    if (part[i] == '\\') ++i;
    else if (part[i] == '"' || static_cast<unsigned char>(part[i]) < 0x20) ++marks;
  }
  return marks;
}

}  // namespace weir
