// Variants through columns, beside the struct of optionals that they are stored as.
#include <doctest/doctest.h>

#include <optional>
#include <string>
#include <variant>
#include <vector>

#include <weir/record/keep_texts.hpp>
#include <weir/record/variant.hpp>

using namespace weir;

namespace variant_test {

struct Click {
  Text page;
  friend bool operator==(const Click&, const Click&) = default;
};
WEIR_RECORD(Click, page);

using Deed = std::variant<std::monostate, Click, std::int32_t, std::vector<std::string>>;
WEIR_VARIANT(Deed, click, paid, searched);

struct Deeds {
  std::optional<Click> click = {};
  std::optional<std::int32_t> paid = {};
  std::optional<std::vector<std::string>> searched = {};
  friend bool operator==(const Deeds&, const Deeds&) = default;
};
WEIR_RECORD(Deeds, click, paid, searched);

/// One alternative is gone, one is new, one is wider, and their order is another.
struct LaterDeed : std::variant<std::monostate, double, std::int64_t, Click> {
  using variant::variant;
};
WEIR_VARIANT(LaterDeed, rated, paid, click);

struct Visit {
  std::int32_t user = 0;
};
WEIR_RECORD(Visit, user);

struct LaterVisit {
  std::int32_t user = 0;
  Deed deed = 7;
};
WEIR_RECORD(LaterVisit, user, deed);

std::vector<Deed> variants() { return {Click{"a page with a long name"}, {}, 5, std::vector<std::string>{"x", "y"}, 0}; }
std::vector<Deeds> structs() {
  return {{.click = Click{"a page with a long name"}}, {}, {.paid = 5}, {.searched = std::vector<std::string>{"x", "y"}}, {.paid = 0}};
}

template <class To, class From>
std::vector<To> read_as(const std::vector<From>& values, const To& before = {}) {
  Columns block(Codec<From>::columns);
  for (const From& value : values) Codec<From>::write(block, 0, value);
  block.rows = static_cast<std::uint32_t>(values.size());
  Cursors in(block, bind(Codec<To>::schema(), Codec<From>::schema()).or_throw());
  std::vector<To> read(values.size(), before);
  for (To& value : read) Codec<To>::read(in, 0, value);
  return read;
}

}  // namespace variant_test

TEST_CASE("a variant comes back from its columns, whatever its place held before") {
  using namespace variant_test;
  CHECK(read_as<Deed>(variants()) == variants());
  CHECK(read_as<Deed>(variants(), Deed{Click{"old"}}) == variants());
}

TEST_CASE("a variant and its struct of optionals read each other's state, and hash alike") {
  using namespace variant_test;
  CHECK(read_as<Deeds>(variants()) == structs());
  CHECK(read_as<Deed>(structs()) == variants());
  for (std::size_t i = 0; i < variants().size(); ++i) CHECK(hash_of(variants()[i]) == hash_of(structs()[i]));
}

TEST_CASE("stored optionals of which two are present are refused by name") {
  using namespace variant_test;
  CHECK_THROWS_WITH_AS(read_as<Deed>(std::vector<Deeds>{{.click = Click{"a"}, .paid = 1}}),
                       "the variant Deed holds one alternative at most, but both 'click' and 'paid' have a value", Failure);
}

TEST_CASE("a later version of a variant finds its alternatives by name") {
  using namespace variant_test;
  const std::vector<LaterDeed> expected = {Click{"a page with a long name"}, {}, std::int64_t{5}, {}, std::int64_t{0}};
  CHECK(read_as<LaterDeed>(variants()) == expected);
}

TEST_CASE("a variant that is a new field keeps its default") {
  using namespace variant_test;
  CHECK(read_as<LaterVisit>(std::vector<Visit>{{3}})[0].deed == Deed{7});
}

TEST_CASE("the text in a variant gets characters of its own") {
  using namespace variant_test;
  const Text shared = "a page with a long name";
  Deed deed = Click{shared};
  keep_texts(deed);
  CHECK(std::get<Click>(deed).page == shared);
  CHECK(static_cast<const void*>(std::get<Click>(deed).page.data()) != shared.data());
}
