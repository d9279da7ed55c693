// Damaged texts of decimals, dates, times and timestamps are refused, or read as a value that comes back from its own text.
#include <doctest/doctest.h>

#include <random>

#include <weir/record/logical_value.hpp>

#include "support/seeds.hpp"

using namespace weir;

namespace logical_values_fuzz {

std::string damaged(std::string text, std::mt19937_64& random) {
  constexpr std::string_view kSigns = "00001234599999+-.,:eETZ \xff";
  for (auto hits = random() % 4; hits > 0; --hits) {
    const std::size_t at = random() % (text.size() + 1);
    text.replace(at, random() % 3, random() % 8 == 0 ? random() % 50 : random() % 2, kSigns[random() % kSigns.size()]);
  }
  return text;
}

template <class T>
void read_damaged(const std::string& sample) {
  constexpr int kRounds = 20'000;
  const testing::Seeds seeds(1);
  for (std::uint64_t seed = seeds.first; seed < seeds.end(); ++seed) {
    std::mt19937_64 random(seed);
    int refused = 0;
    for (int round = 0; round < kRounds; ++round) {
      const std::string text = damaged(sample, random);
      const std::vector<char> exact(text.begin(), text.end());  // so that a sanitizer sees a read beyond them
      T value;
      if (!parse_logical({exact.data(), exact.size()}, value_type<T>(), &value)) {
        ++refused;
        continue;
      }
      T again;
      REQUIRE_MESSAGE(parse_logical(to_text(value), value_type<T>(), &again).ok(), text);
      REQUIRE_MESSAGE(again == value, text);
    }
    CHECK(refused > kRounds / 10);
    CHECK(refused < kRounds - kRounds / 10);
  }
}

TEST_CASE("a damaged decimal, date, time of day or timestamp is refused or read consistently") {
  read_damaged<Decimal<9, 2>>("-12345.60");
  read_damaged<Decimal<38, 10>>("1234567890123456789012.345e+3");
  read_damaged<Date>("+02024-02-29");
  read_damaged<TimeOfDay>("23:59:59.123456");
  read_damaged<Timestamp>("2024-02-29T23:59:59.123456+05:30");
  read_damaged<Timestamp>("-290000000-01-01 00:00Z");
}

}  // namespace logical_values_fuzz
