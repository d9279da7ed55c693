// Makes a value of a JSON text that JsonMarks has found right, so that its length is known and its escapes need no check. Texts are copied
// 128 bytes at a time, since a loop that follows their length is guessed wrong. usual_json::kPadding bytes behind the text must be readable.
#pragma once

#include <string>
#include <string_view>

#include <weir/connectors/json_marks.hpp>
#include <weir/connectors/json_usual.hpp>
#include <weir/record/short_strings.hpp>

namespace weir {

class MarkedTexts {
 public:
  /// `room` has as many bytes as the longest text, and usual_json::kPadding more.
  MarkedTexts(const JsonMarks& marks, char* room) : may_have_escapes_(marks.has_backslashes()), room_(room) {}

  /// These two take what stands between the quotes. False: it has a \u, or is too long for a chunk of texts.
  template <class Masks>
  bool read(std::string_view quoted, Text& text) const {
    const char* const at = quoted.data();
    if (quoted.size() <= Text::kInside && (usual_json::equal_bits(at, '\\') & ((1U << quoted.size()) - 1)) == 0) {
      text = Text::inside(at, static_cast<std::uint32_t>(quoted.size()));
      return true;
    }
    char* const begin = Text::room(quoted.size() + kStepBytes);
    const char* const end = begin == nullptr ? nullptr : copy<Masks>(quoted, begin);
    if (end == nullptr) return false;
    // With its own way for short ones written() would make all texts on the stack, and reading them back waits for the copy above.
    const auto size = static_cast<std::size_t>(end - begin);
    if (size <= Text::kInside) text = Text::inside(begin, static_cast<std::uint32_t>(size));
    else text = Text::written(begin, size);
    return true;
  }
  template <class Masks>
  bool read(std::string_view quoted, std::string& text) const {
    if (may_have_escapes_ && has_backslash<Masks>(quoted)) {
      const char* const end = unescape<Masks>(quoted, room_);
      if (end == nullptr) return false;
      quoted = {room_, end};
    }
    assign_padded(text, quoted);
    return true;
  }

 private:
  static constexpr std::size_t kStepBytes = 2 * kMaskBytes;

  template <class Masks>
  static bool has_backslash(std::string_view text) {
    std::uint64_t found = 0;
    for (; text.size() > kStepBytes; text.remove_prefix(kMaskBytes)) found |= Masks::equal(text.data(), '\\');
    const std::size_t first = std::countr_zero(Masks::equal(text.data(), '\\'));
    const std::size_t second = std::countr_zero(Masks::equal(text.data() + kMaskBytes, '\\'));
    return found != 0 || first + (second & (0 - first / kMaskBytes)) < text.size();
  }

  template <class Masks>
  char* copy(std::string_view quoted, char* to) const {
    if (may_have_escapes_ && has_backslash<Masks>(quoted)) return unescape<Masks>(quoted, to);
    std::size_t done = 0;
    do {
      Masks::copy(quoted.data() + done, to + done);
      Masks::copy(quoted.data() + done + kMaskBytes, to + done + kMaskBytes);
      done += kStepBytes;
    } while (done < quoted.size());
    return to + quoted.size();
  }

  template <class Masks>
    requires requires { &Masks::copy_some; }
  static char* unescape(std::string_view quoted, char* to) {
    JsonEscapes escapes;
    std::uint64_t code_points = 0;
    const auto copy_block = [&] {
      const std::uint64_t within = first_bits(quoted.size());
      const std::uint64_t backslashes = Masks::equal(quoted.data(), '\\') & within;
      const std::uint64_t escaped = escapes.next(backslashes);
      code_points |= escaped & Masks::equal(quoted.data(), 'u');
      to = Masks::copy_some(quoted.data(), within & ~(backslashes & ~escaped), escaped, usual_json::kEscapes.data(), to);
      quoted.remove_prefix(std::min(quoted.size(), kMaskBytes));
    };
    do {
      copy_block();
      copy_block();
    } while (!quoted.empty());
    return code_points == 0 ? to : nullptr;
  }

  template <class Masks>
  static char* unescape(std::string_view quoted, char* to) {
    while (!quoted.empty()) {
      Masks::copy(quoted.data(), to);
      Masks::copy(quoted.data() + kMaskBytes, to + kMaskBytes);
      const std::size_t low = std::countr_zero(Masks::equal(quoted.data(), '\\'));
      const std::size_t plain = low + (low / kMaskBytes) * std::countr_zero(Masks::equal(quoted.data() + kMaskBytes, '\\'));
      if (plain >= quoted.size()) return to + quoted.size();
      to += plain;
      quoted.remove_prefix(plain);
      if (plain == kStepBytes) continue;
      if (quoted.size() < 2 || quoted[1] == 'u') return nullptr;  // a row that was cut off may end in a backslash
      *to++ = usual_json::unescaped(quoted[1]);
      quoted.remove_prefix(2);
    }
    return to;
  }

  bool may_have_escapes_;
  char* room_;
};

}  // namespace weir
