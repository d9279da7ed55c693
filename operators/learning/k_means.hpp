// Sequential k-means (MacQueen, 1967) with a constant step size, so that the clusters follow a drifting stream: each record moves the
// nearest centre towards itself. The initial centres are random with mean 0 and standard deviation 1, like the scaled features.
//
//   stored := version options count scaler coordinate*        centre after centre
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include <weir/operators/standard_scaler.hpp>

namespace weir::learning {

struct KMeansOptions {
  std::uint32_t clusters = 5;
  double rate = 0.05;  // the fraction of the distance by which a centre moves
  bool scale = true;   // whether numbers are standardised first
  std::uint32_t seed = 0;

  friend bool operator==(const KMeansOptions&, const KMeansOptions&) = default;
};
WEIR_LAZY_RECORD(KMeansOptions, clusters, rate, scale, seed);

struct Cluster {
  std::int32_t number = 0;  // from 0
  double distance = 0;      // to its centre: Euclidean, after scaling, over the features that are present

  friend bool operator==(const Cluster&, const Cluster&) = default;
};
WEIR_LAZY_RECORD(Cluster, number, distance);

struct KMeans {
  using Input = Features;
  using Prediction = std::optional<Cluster>;
  static constexpr std::string_view kName = "k-means";
  static constexpr std::array kFixedOptions{"clusters", "scale", "seed"};

  KMeans() = default;
  explicit KMeans(const KMeansOptions& settings);

  /// Empty if all features are missing.
  std::optional<Cluster> predict(const Features& features) const;
  void learn(const Features& features);

  std::uint8_t version = kStoredVersion;
  KMeansOptions options;
  FeatureCount count;
  StandardScaler scaler;
  std::vector<double> centres;  // after scaling

  friend bool operator==(const KMeans&, const KMeans&) = default;

 private:
  std::span<const double> prepared(const Features& features, std::span<double> room) const;
};
WEIR_LAZY_RECORD(KMeans, version, options, count, scaler, centres);

}  // namespace weir::learning
