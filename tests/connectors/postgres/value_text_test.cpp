// The text forms of arrays, bytes and intervals, with random values and random damage. No server is needed.
#include <doctest/doctest.h>

#include <random>

#include <weir/postgres/table_columns.hpp>
#include <weir/postgres/value_text.hpp>

using namespace weir;
using namespace weir::postgres;

namespace {

struct Nested {
  std::vector<std::vector<std::optional<std::string>>> texts;
};
WEIR_RECORD(Nested, texts);

std::string random_text(std::mt19937_64& random, std::string_view letters, std::size_t longest) {
  std::string text(random() % (longest + 1), ' ');
  for (char& letter : text) letter = letters[random() % letters.size()];
  return text;
}

TEST_CASE("random lists and bytes and durations come back from their text") {
  const ValueType& type = *value_type<Nested>().parts[0].type;
  TupleParser parser(value_type<Nested>());
  for (std::uint64_t seed = 1; seed <= 2'000; ++seed) {
    std::mt19937_64 random(seed);
    Nested written;
    written.texts.resize(random() % 3);
    for (auto& inner : written.texts) {
      inner.resize(random() % 4);
      for (auto& text : inner) {
        if (random() % 4 != 0) text = random() % 9 == 0 ? "NULL" : random_text(random, "{}[],\"\\ \n\t\x01u0", 8);
      }
    }
    Nested read;
    const std::string array = text_for({.is_array = true}, shape_of("texts", type), column_text(type, &written.texts).value());
    REQUIRE_MESSAGE(!parser.parse({array}, &read), array);
    REQUIRE_MESSAGE((read.texts == written.texts), array);

    const std::string bytes = random_text(random, std::string_view("\0\xff\x7f\\x", 5), 9);
    REQUIRE(bytes_in(bytea_text(bytes)) == bytes);
    const Duration duration(static_cast<std::int64_t>(random()) >> (12 + random() % 50));
    REQUIRE((interval_in(interval_text(duration)) == duration));
    const Timestamp time = Timestamp::from_nanos(Int128{duration.count()} * 1'000'003);
    REQUIRE((timestamp_in(timestamp_text(time)) == time));
    REQUIRE((date_in(date_text(time.date())) == time.date()));
  }
}

TEST_CASE("any text is read as an array or bytes or an interval or is refused") {
  TupleParser parser(value_type<Nested>());
  for (std::uint64_t seed = 1; seed <= 20'000; ++seed) {
    std::mt19937_64 random(seed);
    const std::string text = random_text(random, "{{}},,\"\\[]1:=N", 14);
    Nested read;
    if (!parser.parse({text}, &read)) REQUIRE(read.texts.size() <= text.size());
    text_for({.is_array = true}, {"texts", Kind::Text, 2}, text);
    if (const auto bytes = bytes_in("\\x" + random_text(random, "09afg-+ ", 6))) REQUIRE(bytes->size() <= 3);
    interval_in(random_text(random, "99-", 11) + (seed % 2 == 0 ? " days " : "") + random_text(random, "0999::.-+", 20));
    date_in(random_text(random, "0019-+", 10) + "-01-01" + random_text(random, " 01:.", 3) + (seed % 2 == 0 ? " BC" : ""));
  }
  CHECK_FALSE(array_items(R"({"a": 1})"));
  CHECK_FALSE(array_items("{1,}"));
  CHECK_FALSE(interval_in("1 mon 2 days"));
}

}  // namespace
