// How publishers find the rows that a server refuses, and note them.
#include <doctest/doctest.h>

#include <algorithm>
#include <numeric>
#include <random>
#include <set>

#include <weir/connectors/refusals.hpp>

using namespace weir;

namespace {

/// Returns how many tries it took.
std::size_t check_sifting(std::size_t rows, const std::set<std::size_t>& bad) {
  std::vector<std::size_t> settled;
  std::set<std::size_t> refused;
  std::size_t tries = 0;
  const auto attempt = [&](std::size_t first, std::size_t end) -> std::optional<RowFault> {
    ++tries;
    if (bad.lower_bound(first) != bad.lower_bound(end)) return RowFault{};
    while (first < end) settled.push_back(first++);
    return std::nullopt;
  };
  sift_rows(rows, attempt, [&](std::size_t row, const RowFault&) {
    refused.insert(row);
    settled.push_back(row);
  });
  std::vector<std::size_t> all(rows);
  std::iota(all.begin(), all.end(), 0);
  REQUIRE(settled == all);
  REQUIRE(refused == bad);
  return tries;
}

TEST_CASE("sifting settles each row once and in order and refuses only the bad ones") {
  CHECK(check_sifting(0, {}) == 0);
  CHECK(check_sifting(1'024, {}) == 1);
  for (std::size_t row = 0; row < 1'024; ++row) REQUIRE(check_sifting(1'024, {row}) <= 32);
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    std::mt19937_64 random(seed);
    const std::size_t rows = random() % 200;
    const std::size_t every = 1 + random() % 20;
    std::set<std::size_t> bad;
    for (std::size_t row = 0; row < rows; ++row) {
      if (random() % every == 0) bad.insert(row);
    }
    REQUIRE(check_sifting(rows, bad) <= 3 * rows);
  }
}

TEST_CASE("a note gives its refusals back and a damaged one is read or refused") {
  const std::string note = note_of({{7, 0, "mail", "too \"long\"\n"}, {7, 1'000, "", "ü"}});
  const std::vector<Refusal> refusals = refusals_in(note);
  REQUIRE(refusals.size() == 2);
  CHECK(refusals[0].reason == "too \"long\"\n");
  CHECK(note_of(refusals) == note);
  for (std::uint64_t seed = 1; seed <= 2'000; ++seed) {
    std::mt19937_64 random(seed);
    std::string damaged = note.substr(0, 1 + random() % note.size());
    damaged[random() % damaged.size()] = static_cast<char>(random());
    try {
      const std::size_t read = refusals_in(damaged).size();
      REQUIRE(read <= 2);
    } catch (const PermanentFailure& failure) {
      REQUIRE(std::string_view(failure.what()).starts_with("a note of refused rows"));
    }
  }
}

}  // namespace
