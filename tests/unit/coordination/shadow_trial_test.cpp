#include <doctest/doctest.h>

#include <weir/coordination/shadow_trial.hpp>

using namespace weir;

namespace {

using Side = ShadowTrial::Side;

/// A trial of one second from time 0.
struct Trial {
  ShadowTrial trial;

  Trial() { trial.begin({0}, Duration(1000)); }

  void add(Side side, std::uint64_t number, std::int64_t ms) {
    SeenRows rows;
    SeenRow& row = rows.sampled.emplace_back();
    row.name = "out";
    row.hash = number;
    row.json = std::to_string(number);
    trial.add(side, rows, {ms});
  }
  std::string verdict(std::int64_t ms) {
    const auto found = trial.verdict({ms});
    return found ? found->text : "too early";
  }
};

}  // namespace

TEST_CASE("a shadow that brings the same rows late and in another order agrees") {
  Trial trial;
  trial.add(Side::Old, 1, 100);
  trial.add(Side::Old, 2, 200);
  trial.add(Side::New, 2, 900);
  CHECK(trial.verdict(1000) == "too early");
  trial.add(Side::Old, 3, 1500);
  trial.add(Side::New, 1, 2000);
  CHECK(trial.verdict(2000) == "the shadow run matches in all 2 rows");
}

TEST_CASE("a shadow that is slow to begin and makes a row too many differs") {
  Trial trial;
  trial.add(Side::Old, 1, 100);
  trial.add(Side::Old, 2, 200);
  for (const std::uint64_t row : {1, 9, 2}) trial.add(Side::New, row, 1500);
  CHECK(trial.verdict(1500) == "too early");
  CHECK(trial.verdict(6500) ==
        "the shadow run differs: of 3 rows, only the old code produced 0; only the new code produced 1, such as 9 to 'out'");
}

TEST_CASE("a shadow without rows shows nothing") { CHECK(Trial().verdict(1000).starts_with("there were no rows to compare")); }

TEST_CASE("a shadow whose rows go on matching by chance is judged after half a minute") {
  Trial trial;
  for (int row = 0; row < 100; ++row) trial.add(Side::Old, 7, 0);
  for (std::int64_t ms = 1000; ms <= 30'000; ms += 1000) {
    trial.add(Side::New, 7, ms);
    REQUIRE(trial.verdict(ms) == "too early");
  }
  CHECK(trial.verdict(31'000) ==
        "the shadow run differs: of 100 rows, only the old code produced 70, such as 7 to 'out'; only the new code produced 0");
}
