// Texts of the generator. They are composed where they stay: characters that were written one by one are slow to copy right after.
#pragma once

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string_view>

#include <weir/connectors/java_random.hpp>
#include <weir/connectors/nexmark_noise.hpp>
#include <weir/record/text.hpp>

namespace weir::nexmark_events {

/// Text of at most `capacity` characters. Not checked: the generator's definition bounds every
/// length; the longest text is what pads an empty auction to its average size, 541 characters.
/// Make one after the other: no other Text may come into being before text() is called.
class TextBuffer {
 public:
  void append(std::string_view text) {
    std::memcpy(characters_ + size_, text.data(), text.size());
    size_ += text.size();
  }

  /// 3 … max-1 letters and blanks; blanks at either end are dropped.
  void append_words(JavaRandom& random, std::int32_t max, char blank = ' ') {
    JavaRandom draws = random;  // characters may alias everything but what is local
    char* const begin = characters_ + size_;
    char* to = begin;
    for (std::int32_t left = 3 + draws.next_int(max - 3); left > 0; --left) {
      if (draws.next_int(13) != 0) {
        *to++ = static_cast<char>('a' + draws.next_int(26));
      } else if (to != begin || blank != ' ') {
        *to++ = blank;
      }
    }
    while (blank == ' ' && to != begin && to[-1] == ' ') --to;
    size_ = static_cast<std::size_t>(to - characters_);
    random = draws;
  }

  /// Exactly `length` characters between 'H' and 'z'.
  void append_noise(JavaRandom& random, std::size_t length) {
    write_noise(random, length, characters_ + size_);
    size_ += length;
  }

  std::string_view view() const { return {characters_, size_}; }
  Text text() const { return Text::written(characters_, size_); }

 private:
  static constexpr std::size_t capacity = 640;

  char* const characters_ = Text::room(capacity);
  std::size_t size_ = 0;
};

}  // namespace weir::nexmark_events
