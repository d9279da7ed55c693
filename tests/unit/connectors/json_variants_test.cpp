// Variants as JSON, beside the struct of optionals that has the same members.
#include <doctest/doctest.h>

#include <algorithm>
#include <optional>
#include <random>
#include <string>
#include <variant>
#include <vector>

#include <weir/connectors/direct_json.hpp>
#include <weir/connectors/json_format.hpp>
#include <weir/connectors/json_usual.hpp>
#include <weir/record/variant.hpp>

using namespace weir;

namespace json_variants_test {

struct Click {
  std::string page;
};
WEIR_RECORD(Click, page);

struct Sale {
  Text item;
  std::int64_t cents = 0;
};
WEIR_RECORD(Sale, item, cents);

using Deed = std::variant<std::monostate, Click, Sale, std::int64_t, std::string>;
WEIR_VARIANT(Deed, click, sale, stars, note);

struct Deeds {
  std::optional<Click> click;
  std::optional<Sale> sale;
  std::optional<std::int64_t> stars;
  std::optional<std::string> note;

  int count() const { return (click ? 1 : 0) + (sale ? 1 : 0) + (stars ? 1 : 0) + (note ? 1 : 0); }
};
WEIR_RECORD(Deeds, click, sale, stars, note);

template <class T>
Parsed<T> parse(std::string_view line) {
  return JsonFormat<T>().reader("deeds.jsonl").parse({.text = line, .begin = {.offset = 0, .line = 12}});
}

std::string json_of(const auto& value) {
  std::string text;
  detail::append_json(text, value, TimeStyle::Iso);
  return text;
}

/// Mostly with one value, and its members in order.
std::string any_row(std::mt19937_64& random) {
  const std::string text = '"' + std::string(random() % 40, 'x') + '"';
  const std::string number = std::to_string(random() % 1000);
  const std::vector<std::pair<std::string, std::string>> all = {{"click", R"({"page":)" + text + "}"},
                                                                {"sale", R"({"item":)" + text + R"(,"cents":)" + number + "}"},
                                                                {"stars", number},
                                                                {"note", text}};
  const std::size_t chosen = random() % (all.size() + 1);
  std::vector<std::string> members;
  for (std::size_t i = 0; i < all.size(); ++i) {
    const bool has_value = i == chosen || random() % 150 == 0;
    if (has_value || random() % 20 != 0) members.push_back('"' + all[i].first + "\":" + (has_value ? all[i].second : "null"));
  }
  if (random() % 30 == 0) std::ranges::shuffle(members, random);
  std::string row = R"({"kind":1)";
  for (const std::string& member : members) row += ',' + member;
  return row + '}';
}

}  // namespace json_variants_test

TEST_CASE("a variant is an object with a member for each alternative") {
  using namespace json_variants_test;
  CHECK(json_of(Deed{Sale{"pen", 150}}) == R"({"click":null,"sale":{"item":"pen","cents":150},"stars":null,"note":null})");
  CHECK(std::get<std::int64_t>(*parse<Deed>(R"({"stars":4})")) == 4);
  CHECK(std::get<Click>(*parse<Deed>(R"({"click":{"page":"a"},"stars":null})")).page == "a");
  CHECK(parse<Deed>(R"({"refund":{}})")->index() == 0);
}

TEST_CASE("a row with two alternatives is bad, and the message names both") {
  using namespace json_variants_test;
  const auto parsed = parse<std::vector<Deed>>(R"([{"note":"a"},{"click":{"page":"a"},"stars":4}])");
  REQUIRE_FALSE(parsed.ok());
  CHECK(parsed.error().line == 12);
  CHECK(parsed.error().message ==
        "deeds.jsonl:12:45: 4 is not allowed for field '[1].stars' (int64); "
        "a variant holds one alternative at most, and 'click' has a value");
}

TEST_CASE("lines that are read together give variants up to the first with two alternatives") {
  using namespace json_variants_test;
  for (const InstructionSet set : supported_instruction_sets()) {
    DirectJson direct(value_type<Deed>(), set);
    TimeNumbers times(TimeUnit::Milliseconds);
    for (std::uint64_t seed = 1; seed <= 200; ++seed) {
      std::mt19937_64 random(seed);
      std::string text;
      std::vector<std::string> expected;
      bool is_good = true;
      constexpr std::size_t kRows = 100;
      for (std::size_t i = 0; i < kRows; ++i) {
        const std::string row = any_row(random);
        const Deeds deeds = *parse<Deeds>(row);
        REQUIRE(parse<Deed>(row).ok() == (deeds.count() < 2));
        is_good = is_good && deeds.count() < 2;
        if (is_good) expected.push_back(json_of(deeds));
        text += row + '\n';
      }
      CAPTURE(text);
      text.append(4 * usual_json::kPadding, ' ');
      std::vector<Deed> read;
      direct.read_lines(text, kRows, value_type<std::vector<Deed>>(), &read, times);
      REQUIRE(read.size() == expected.size());
      for (std::size_t i = 0; i < read.size(); ++i) REQUIRE(json_of(read[i]) == expected[i]);
    }
  }
}
