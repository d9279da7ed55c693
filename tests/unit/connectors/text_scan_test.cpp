#include <doctest/doctest.h>

#include <random>

#include <weir/base/text.hpp>
#include <weir/connectors/text_scan.hpp>

using namespace weir;

TEST_CASE("times are read quickly as they are read with care") {
  std::mt19937 random(1);
  const std::string digits = "0123456789";
  const std::string marks = "0129-:T Z.+x";
  for (int i = 0; i < 100'000; ++i) {
    std::string text = random() % 2 == 0 ? "2024-02-29T23:59:60.250Z" : "1969-12-31 00:00:00";
    for (auto changes = random() % 3; changes > 0; --changes)
      text[random() % text.size()] = random() % 2 == 0 ? digits[random() % digits.size()] : marks[random() % marks.size()];
    if (text.size() > 20) text.erase(20, random() % 5);
    CAPTURE(text);
    REQUIRE(read_event_time(text) == parse_event_time(text));
  }
}

TEST_CASE("every place of a byte in a row is found") {
  std::mt19937 random(2);
  for (int i = 0; i < 10'000; ++i) {
    std::vector<char> row(random() % 150);  // of exactly that size, so that a sanitizer sees a read beyond its end
    for (char& c : row) c = random() % 4 == 0 ? ',' : 'a';
    const std::size_t from = row.empty() ? 0 : random() % row.size();
    std::uint64_t expected = 0;
    for (std::size_t at = from; at < std::min(row.size(), from + 64); ++at)
      expected |= static_cast<std::uint64_t>(row[at] == ',') << (at - from);
    REQUIRE(find_all({row.data(), row.size()}, from, ',') == expected);
  }
}

TEST_CASE("only well-formed UTF-8 is taken for it") {
  for (const std::string_view text : {"", "plain", "é€😀", "a long text with one é in it", "\x7f", "\xf4\x8f\xbf\xbf"}) {
    CAPTURE(text);
    CHECK(is_utf8(text));
  }
  for (const std::string_view text :
       {"\xff", "\xc0\x80", "\xe0\x80\x80", "\xed\xa0\x80", "\xf4\x90\x80\x80", "a long text cut in \xe2\x82", "\x80"}) {
    CAPTURE(text);
    CHECK_FALSE(is_utf8(text));
  }
}
