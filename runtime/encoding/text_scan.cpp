#include <weir/encoding/text_scan.hpp>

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
  // yyyy-mm-ddThh:mm:ss, then nothing, .fff, Z or both.
  constexpr std::size_t kSeconds = 19;
  const bool zulu = text.ends_with('Z');
  const std::size_t size = text.size() - (zulu ? 1 : 0);
  if (size != kSeconds && size != kSeconds + 4) return parse_event_time(text);
  bool digits = true;
  const auto number = [&](std::size_t at, std::size_t count) {
    unsigned value = 0;
    for (std::size_t i = at; i < at + count; ++i) {
      const auto digit = static_cast<unsigned>(text[i] - '0');
      digits &= digit < 10;
      value = value * 10 + digit;
    }
    return value;
  };
  const civil::CivilDate date{static_cast<int>(number(0, 4)), static_cast<int>(number(5, 2)), static_cast<int>(number(8, 2))};
  const unsigned hour = number(11, 2);
  const unsigned minute = number(14, 2);
  const unsigned second = number(17, 2);
  const unsigned ms = size > kSeconds ? number(20, 3) : 0;
  const bool marks = text[4] == '-' && text[7] == '-' && (text[10] == 'T' || text[10] == ' ') && text[13] == ':' && text[16] == ':' &&
                     (size == kSeconds || text[kSeconds] == '.');
  if (!digits || !marks || !is_valid(date) || hour > 23 || minute > 59 || second > 60) return parse_event_time(text);
  return EventTime{((days_of(date) * 24 + hour) * 60 + minute) * 60'000 + second * 1000 + ms};
}

}  // namespace weir
