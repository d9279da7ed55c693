// Rows of JSON with bytes changed, dropped, doubled and put in. Whatever the direct reader takes, the general one must take too, and
// read as the same record, down to the sign of a zero.
#include <doctest/doctest.h>

#include <random>

#include <weir/connectors/direct_json.hpp>
#include <weir/connectors/json_format.hpp>

#include "support/effort.hpp"

using namespace weir;

namespace direct_json_fuzz {

enum class Side : std::int8_t {};

struct Inner {
  std::int32_t number = 0;
  std::string text;
};
WEIR_RECORD(Inner, number, text);

struct Outer {
  std::uint64_t id = 0;
  double real = 0;
  float narrow = 0;
  std::string text;
  std::optional<Text> maybe = "as made";
  std::optional<Inner> inner;
  std::vector<Inner> list;
  std::vector<bool> flags;
  std::map<Text, std::int16_t> by_text;
  std::map<std::int64_t, std::string> by_number;
  std::pair<std::uint8_t, bool> pair;
  Side side{};
  EventTime at;
  Duration pause{7};
};
WEIR_RECORD(Outer, id, real, narrow, text, maybe, inner, list, flags, by_text, by_number, pair, side, at, pause);

struct Usual {
  std::int64_t id = 0;
  Text name;
  Text note;
  EventTime at;
};
WEIR_RECORD(Usual, id, name, note, at);

enum class Size : std::uint8_t { Small, ExtraLarge };
WEIR_ENUM(Size, Small, ExtraLarge);

struct Varied {
  std::int64_t user_id = 0;
  std::optional<Text> post_code;
  std::optional<double> fee;
  Decimal<12, 2> price;
  std::optional<Date> day;
  Timestamp at;
  Size size{};
  std::optional<JsonText> payload;
  std::map<std::string, std::string> labels;
};
WEIR_RECORD(Varied, user_id, post_code, fee, price, day, at, size, payload, labels);

const std::vector<std::string> kVariedRows = {
    R"({"userId":"9007199254740993","POST_CODE":4051.0,"fee":"4.90","price":4.9,"day":"2024-04-17","at":"17/Apr/2024:09:30:00 +0200",)"
    R"("size":"extra_large","payload":{"a": [1.50, NaN, "\u00e9"]},"labels":{"floor":3,"side":"left"},"ratio":NaN})",
    R"({"user_id":7,"post_code":"4051","fee":4.9,"price":"-1e2","day":null,"at":1713339000123.456,"size":1,"payload":"x","labels":{}})"};

const std::vector<std::string> kRows = {
    R"({"id":9999999999999999999,"real":1.5e3,"narrow":0.1,"text":"a\\b\n\"ü€😀","maybe":null,"inner":{"number":-7,"text":""},)"
    R"("list":[{"number":1,"text":"a long text without any escape"},{"number":0,"text":"b"}],"flags":[true,false],)"
    R"("by_text":{"a":1,"b\t":-2},"by_number":[[-1,"minus"],[7,"seven"]],"pair":[255,true],"side":-1,)"
    R"("at":1436918400000,"pause":250})",
    R"({ "other" : {"a":[1,-2.5,{"b":[]},null,true],"c":"x\u00e9"}, "at": "2015-07-15T00:00:00.250Z", "pause":"10s", "side": 1,)"
    R"( "pair": [0,false], "by_number": [], "by_text": {}, "flags": [], "list": [], "text": "\ud83d\ude00\/\b\f\r", "narrow": 3.4e38,)"
    R"( "real": -0.0, "id": 999999999999999999 })"};

const std::vector<std::string> kPieces = {"\\",
                                          "\"",
                                          "0",
                                          "-",
                                          ".",
                                          "e5",
                                          "3.5e38",
                                          "18446744073709551615",
                                          "1e400",
                                          "1e-400",
                                          "\xff",
                                          "\xc0\x80",
                                          "\xed\xa0\x80",
                                          "\xf4\x90\x80\x80",
                                          "\xe2\x82",
                                          "\x01",
                                          "null",
                                          ",",
                                          "}",
                                          "{",
                                          "[",
                                          "]",
                                          " ",
                                          "\t",
                                          ":",
                                          "99999999999999999999",
                                          "9007199254740993",
                                          "-0",
                                          "-0.0",
                                          "1.",
                                          "0.30000000000000004",
                                          "\\u0041",
                                          "\\ud800",
                                          "\\u00",
                                          "\"id\":7,",
                                          "{\"id\":7",
                                          "{\"other\":",
                                          "\"maybe\":1,",
                                          "\"a\":\"b\",",
                                          "true",
                                          "NaN",
                                          "-Infinity",
                                          "\"user_id\":1,",
                                          "\"Post Code\":\"\",",
                                          "0000000000000000000000",
                                          std::string(1, '\0'),
                                          "\x7f"};

std::string changed(std::string row, std::mt19937_64& random) {
  for (auto left = random() % 4; left > 0 && !row.empty(); --left) {
    const std::size_t at = random() % row.size();
    switch (random() % 4) {
      case 0: row.erase(at, 1 + random() % 3); break;
      case 1: row.insert(at, kPieces[random() % kPieces.size()]); break;
      case 2: row[at] = row[random() % row.size()]; break;
      default: row[at] = static_cast<char>(random()); break;
    }
  }
  return row;
}

/// Of one shape, with values of every length.
std::string usual_row(std::mt19937_64& random) {
  const auto number = [&] { return std::to_string(random() >> (1 + random() % 63)); };
  const auto text = [&](std::size_t most) {
    std::string made;
    for (auto left = random() % most; left > 0; --left) made += random() % 40 == 0 ? R"(\")" : std::string(1, "a !#[]~0"[random() % 8]);
    return '"' + made + '"';
  };
  return R"({"id":)" + number() + R"(,"other":)" + (random() % 2 == 0 ? number() : text(170)) + R"(,"name":)" + text(20) +
         R"(,"at":1436918400000,"note":)" + text(170) + "}";
}

template <class T>
std::optional<std::string> read_generally(const std::string& row) {
  JsonDocument document;
  if (document.parse_leniently(row)) return std::nullopt;
  TimeNumbers times(TimeUnit::Milliseconds);
  JsonReading reading(document, times);
  T record;
  if (!reading.read(0, value_type<T>(), &record)) return std::nullopt;
  std::string text;
  detail::append_json(text, record, TimeStyle::Iso);
  return text;
}

}  // namespace direct_json_fuzz

TEST_CASE("the direct reader of JSON takes no row that the general one refuses, and reads the others alike") {
  using namespace direct_json_fuzz;
  DirectJson direct(value_type<Outer>());  // one for all: it learns from the rows that went before
  TimeNumbers times(TimeUnit::Milliseconds);
  std::size_t taken = 0;
  const std::uint64_t seeds = weir::testing::effort(30'000, 200'000);
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    CAPTURE(seed);
    std::mt19937_64 random(seed);
    const std::string row = changed(kRows[seed % kRows.size()], random);
    // What is behind a row can be read and means nothing: mostly it goes on as if it belonged there.
    const std::string behind = seed % 3 == 0 ? "" : kRows[random() % kRows.size()].substr(random() % 100, random() % 60);
    std::vector<char> exact(row.begin(), row.end());  // so that a sanitizer sees a read beyond its end
    exact.insert(exact.end(), behind.begin(), behind.end());
    std::optional<Outer> record;
    if (!direct.read({.text = {exact.data(), row.size()}, .behind = behind.size()}, value_type<std::optional<Outer>>(), &record, times)) {
      REQUIRE(!record.has_value());
      continue;
    }
    ++taken;
    CAPTURE(row);
    std::string text;
    detail::append_json(text, *record, TimeStyle::Iso);
    const auto expected = read_generally<Outer>(row);
    REQUIRE(expected.has_value());
    REQUIRE(text == *expected);
  }
  CHECK(taken > seeds / 4);
}

TEST_CASE("the same holds among rows of one shape, which are read many bytes at once") {
  using namespace direct_json_fuzz;
  DirectJson direct(value_type<Usual>());
  TimeNumbers times(TimeUnit::Milliseconds);
  for (std::uint64_t seed = 1; seed <= weir::testing::effort(15'000, 100'000); ++seed) {
    CAPTURE(seed);
    std::mt19937_64 random(seed);
    const std::string right = usual_row(random);
    std::string row = seed % 3 == 0 ? changed(right, random) : right;  // so few that the reader goes on following shapes
    const std::string block = row + usual_row(random);
    if (seed % 10 == 0) row.resize(random() % row.size());  // its rest lies behind it
    CAPTURE(row);
    const std::vector<char> exact(block.begin(), block.end());
    const Row cut{.text = {exact.data(), row.size()}, .behind = exact.size() - row.size()};
    std::optional<Usual> record;
    if (!direct.read(cut, value_type<std::optional<Usual>>(), &record, times)) {
      REQUIRE(row != right);
      continue;
    }
    std::string text;
    detail::append_json(text, *record, TimeStyle::Iso);
    REQUIRE(text == read_generally<Usual>(row));
  }
}

TEST_CASE("the same holds for other spellings of names, for values of other kinds than their fields, and for exact ones") {
  using namespace direct_json_fuzz;
  DirectJson direct(value_type<Varied>());
  TimeNumbers times(TimeUnit::Milliseconds);
  std::size_t taken = 0;
  const std::uint64_t seeds = weir::testing::effort(10'000, 40'000);
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    std::mt19937_64 random(seed);
    const std::string row = changed(kVariedRows[seed % kVariedRows.size()], random);
    CAPTURE(row);
    const auto expected = read_generally<Varied>(row);
    std::optional<Varied> record;
    if (!direct.read({.text = row}, value_type<std::optional<Varied>>(), &record, times)) continue;
    ++taken;
    std::string text;
    detail::append_json(text, *record, TimeStyle::Iso);
    REQUIRE(text == expected);
    // Both readers keep a JsonText as it is written. The grammar of JSON allows 1e999 and half a surrogate pair; the strict parser does not.
    if (const std::optional<JsonFault> fault = JsonDocument().parse(text)) {
      CAPTURE(fault->reason);
      const bool is_in_surrogate = text.substr(0, fault->at + 1).find("\\ud") != std::string::npos;
      REQUIRE((is_in_surrogate || fault->reason.ends_with("is beyond the range of a double")));
      REQUIRE_FALSE(JsonDocument().parse_leniently(text).has_value());
    }
  }
  CHECK(taken > seeds / 4);
}
