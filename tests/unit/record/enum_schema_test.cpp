#include <weir/record/enum_schema.hpp>

#include <doctest/doctest.h>

#include <weir/record/codec.hpp>

namespace weir {
namespace {

enum class Stage : std::int8_t { Lost = -1, Open, Paid, Refunded };
WEIR_ENUM(Stage, Lost, Open, Paid, Refunded);
enum class StageInserted : std::int16_t { Lost = -300, Open = 0, Cancelled, Paid, Refunded };
WEIR_ENUM(StageInserted, Lost, Open, Cancelled, Paid, Refunded);
enum class StageRemoved : std::int8_t { Open, Refunded };
WEIR_ENUM(StageRemoved, Open, Refunded);
enum class StageRenamed : std::int8_t { Lost = -1, Open, Settled, Refunded, Disputed };
WEIR_ENUM(StageRenamed, Lost, Open, Settled, Refunded, Disputed);

template <class To, class From>
To restored_as(const From& value) {
  Columns block(Codec<From>::columns);
  Codec<From>::write(block, 0, value);
  Cursors in(block, bind(Codec<To>::schema(), parse_schema(to_text(Codec<From>::schema())).or_throw()).or_throw());
  To restored{};
  Codec<To>::read(in, 0, restored);
  return restored;
}

TEST_CASE("the symbols of a stored enum are matched by name, at any depth") {
  CHECK(restored_as<StageInserted>(Stage::Paid) == StageInserted::Paid);
  CHECK(restored_as<StageRemoved>(Stage::Refunded) == StageRemoved::Refunded);
  using Nested = std::map<StageInserted, std::optional<StageInserted>>;
  CHECK(restored_as<Nested>(std::map<Stage, Stage>{{Stage::Lost, Stage::Open}, {Stage::Paid, Stage::Refunded}}) ==
        Nested{{StageInserted::Lost, StageInserted::Open}, {StageInserted::Paid, StageInserted::Refunded}});
}

TEST_CASE("a stored value that the new enum lacks is refused") {
  CHECK_THROWS_WITH_AS(restored_as<StageRemoved>(Stage::Paid), doctest::Contains("keep the symbol Paid"), Failure);
  CHECK_THROWS_WITH_AS(restored_as<StageInserted>(Stage{3}), doctest::Contains("The stored number is 3"), Failure);
}

TEST_CASE("a renamed symbol keeps its values, and is reported") {
  CHECK(restored_as<StageRenamed>(Stage::Paid) == StageRenamed::Settled);
  CHECK(renamed_symbols(Codec<std::optional<StageRenamed>>::schema(), Codec<Stage>::schema()) ==
        std::vector<std::string>{"the stored enum symbol Paid is read as Settled, which now has its number"});
  CHECK_FALSE(renumbered_symbol(Codec<StageRenamed>::schema(), Codec<Stage>::schema()));
}

TEST_CASE("an enum that was stored without symbols keeps its number") {
  CHECK(to_text(without_symbols(Codec<std::vector<Stage>>::schema())) == "list{int8}");
  CHECK(restored_as<Stage>(std::int8_t{1}) == Stage::Paid);
  CHECK(restored_as<int>(Stage::Paid) == 1);
}

}  // namespace
}  // namespace weir
