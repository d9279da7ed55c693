#include <weir/encoding/text_scan.hpp>

#include <array>

#include <weir/base/civil_date.hpp>
#include <weir/base/text.hpp>

namespace weir {

bool is_ascii(std::string_view text) {
  std::uint64_t all = 0;
  const std::size_t words = text.size() / sizeof all;
  for (std::size_t i = 0; i < words; ++i) {  // counted, so that the compiler makes vector instructions of it
    std::uint64_t word = 0;
    std::memcpy(&word, text.data() + i * sizeof word, sizeof word);
    all |= word;
  }
  for (const char c : text.substr(words * sizeof all)) all |= static_cast<unsigned char>(c);
  return (all & 0x8080808080808080) == 0;
}

std::optional<EventTime> read_event_time(std::string_view text) {
  // yyyy-mm-ddThh:mm:ss, then nothing, a fraction of up to three digits, Z or both. Consecutive records mostly share their minute.
  constexpr std::size_t kMinute = 16;
  constexpr std::size_t kSeconds = 19;
  struct Minute {
    std::array<char, kMinute + 1> text{"1970-01-01T00:00"};
    std::int64_t ms = 0;
  };
  constinit thread_local Minute last;
  const std::size_t size = text.size() - (text.ends_with('Z') ? 1 : 0);
  const bool has_fraction = size > kSeconds + 1 && size <= kSeconds + 4 && text[kSeconds] == '.';
  if (size != kSeconds && !has_fraction) return parse_event_time(text);
  bool digits = true;
  const auto number = [&](std::size_t at, std::size_t count) {
    std::int32_t value = 0;
    for (std::size_t i = at; i < at + count; ++i) {
      const int digit = i < size ? text[i] - '0' : 0;
      digits &= digit >= 0 && digit < 10;
      value = value * 10 + digit;
    }
    return value;
  };
  if (std::memcmp(text.data(), last.text.data(), kMinute) != 0) {
    const civil::CivilDate date{number(0, 4), number(5, 2), number(8, 2)};
    const std::int64_t hour = number(11, 2);
    const std::int64_t minute = number(14, 2);
    const bool marks = text[4] == '-' && text[7] == '-' && (text[10] == 'T' || text[10] == ' ') && text[13] == ':';
    if (!digits || !marks || !is_valid(date) || hour > 23 || minute > 59) return parse_event_time(text);
    text.copy(last.text.data(), kMinute);
    last.ms = ((days_of(date) * 24 + hour) * 60 + minute) * 60'000;
  }
  const std::int64_t second = number(17, 2);
  const std::int64_t ms = number(20, 3);
  if (!digits || text[kMinute] != ':' || second > 60) return parse_event_time(text);
  return EventTime{last.ms + second * 1000 + ms};
}

}  // namespace weir
