// Recommendations by biased matrix factorisation (Koren, Bell and Volinsky, "Matrix factorization techniques for recommender systems", 2009).
// The rating of an item by a user is the mean of all ratings, a bias of each, and the product of their factors. Stochastic gradient descent
// learns them, one rating at a time.
//
// Click data has no negative examples. Learn each click as a rating of 1 and set `negatives`: that many other items, sampled at random, are
// then learned with a rating of 0.
//
//   stored := version options learned draws ratings mean forgotten users items random
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <weir/operators/factor_table.hpp>
#include <weir/operators/learner_settings.hpp>
#include <weir/operators/seeded_random.hpp>

namespace weir::learning {

struct FactorizationOptions {
  std::uint32_t factors = 10;
  double rate = 0.01;  // the learning rate
  double l2 = 0;
  std::uint32_t negatives = 0;
  std::uint32_t top_n = 0;            // how many items predict() recommends; it then scores every item
  std::uint32_t skip_seen = 20;       // a user's last items, which are neither recommended nor drawn as negatives
  std::uint32_t max_users = 100'000;  // beyond these two limits, the least recently learned entries are evicted
  std::uint32_t max_items = 100'000;
  std::uint32_t seed = 0;

  friend bool operator==(const FactorizationOptions&, const FactorizationOptions&) = default;
};
WEIR_LAZY_RECORD(FactorizationOptions, factors, rate, l2, negatives, top_n, skip_seen, max_users, max_items, seed);

/// An interaction without a user or an item is not learned, but still gets a recommendation.
struct Interaction {
  std::optional<std::string> user = {};
  std::optional<std::string> item = {};

  friend bool operator==(const Interaction&, const Interaction&) = default;
};
WEIR_LAZY_RECORD(Interaction, user, item);

struct RatedItem {
  std::string item;
  double rating = 0;

  friend bool operator==(const RatedItem&, const RatedItem&) = default;
};
WEIR_LAZY_RECORD(RatedItem, item, rating);

struct Recommendation {
  std::optional<double> rating;  // of the interaction's item, if it has one
  std::vector<RatedItem> top;    // the best first

  friend bool operator==(const Recommendation&, const Recommendation&) = default;
};
WEIR_LAZY_RECORD(Recommendation, rating, top);

struct MatrixFactorization {
  using Input = Interaction;
  using Label = double;
  using Prediction = Recommendation;
  static constexpr std::string_view kName = "matrix factorization";
  static constexpr std::array kFixedOptions{"factors"};

  MatrixFactorization() = default;
  explicit MatrixFactorization(const FactorizationOptions& settings);

  /// A new user or item is scored with the random factors that it would start with. A missing user is treated as an average user.
  Recommendation predict(const Interaction& interaction) const;
  /// The `n` items with the highest ratings for a user; for a new one, those of an average user.
  std::vector<RatedItem> recommend(const std::optional<std::string>& user, std::size_t n) const;
  /// Ignores an interaction whose rating is missing (see is_present()).
  void learn(const Interaction& interaction, double rating);

  std::uint8_t version = kStoredVersion;
  FactorizationOptions options;
  std::int64_t learned = 0;  // records
  std::uint64_t draws = 0;   // negatives sampled so far; sample k comes from hash_join(seed, k)
  double ratings = 0;        // the number of ratings, including negatives
  double mean = 0;
  std::int64_t forgotten = 0;  // users and items
  FactorTable users;
  FactorTable items;
  SeededRandom random = SeededRandom::as_in_numpy(options.seed);  // for the factors of new users and items

  friend bool operator==(const MatrixFactorization&, const MatrixFactorization&) = default;

 private:
  std::size_t width() const { return options.factors + std::size_t{1}; }
  std::span<const double> row_of(const FactorTable& table, const std::optional<std::string>& id) const;
  double rating_of(std::span<const double> user, std::span<const double> item) const;
  double first_rating(std::span<const double> user, std::span<const double> item) const;
  double draw();
  std::size_t admit(FactorTable& table, const std::string& id, std::size_t most);
  void descend(std::size_t user, std::size_t item, double rating);
};
WEIR_LAZY_RECORD(MatrixFactorization, version, options, learned, draws, ratings, mean, forgotten, users, items, random);

}  // namespace weir::learning
