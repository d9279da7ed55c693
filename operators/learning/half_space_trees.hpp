// Half-space trees detect anomalies (Tan, Ting and Liu, "Fast anomaly detection for streaming data", 2011). Each tree splits the feature
// space recursively at random, and counts the records of the last window in each cell. A record in sparse cells is an anomaly.
//
// The cuts need a range for each feature. Unless ranges are given, they adapt to the stream: each window is rescaled so that most of its
// values lie in the middle of the trees. A record with a missing feature follows the branch that most records took.
//
//   stored := version options count cut* mass* placement* number*      cuts and masses: tree after tree; node k has the children 2k+1, 2k+2
//   cut := feature at       placement := origin unit                   numbers: those of the window that is filling, record after record
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include <weir/operators/features.hpp>
#include <weir/operators/learner_settings.hpp>

namespace weir::learning {

struct FeatureRange {
  double least = 0;
  double most = 1;

  friend bool operator==(const FeatureRange&, const FeatureRange&) = default;
};
WEIR_LAZY_RECORD(FeatureRange, least, most);

struct HalfSpaceOptions {
  std::uint32_t trees = 10;
  std::uint32_t height = 8;
  std::uint32_t window_size = 250;        // records
  std::vector<FeatureRange> ranges = {};  // one for each feature, or none
  std::uint32_t seed = 0;

  friend bool operator==(const HalfSpaceOptions&, const HalfSpaceOptions&) = default;
};
WEIR_LAZY_RECORD(HalfSpaceOptions, trees, height, window_size, ranges, seed);

struct HalfSpaceCut {
  std::uint32_t feature = 0;
  double at = 0;

  friend bool operator==(const HalfSpaceCut&, const HalfSpaceCut&) = default;
};
WEIR_LAZY_RECORD(HalfSpaceCut, feature, at);

/// The trees see (number - origin) / unit.
struct FeaturePlacement {
  double origin = 0;
  double unit = 1;

  friend bool operator==(const FeaturePlacement&, const FeaturePlacement&) = default;
};
WEIR_LAZY_RECORD(FeaturePlacement, origin, unit);

struct HalfSpaceTrees {
  using Input = Features;
  using Prediction = std::optional<double>;
  static constexpr std::string_view kName = "half-space trees";
  static constexpr std::array kFixedOptions{"trees", "height", "window_size", "ranges", "seed"};

  HalfSpaceTrees() = default;
  explicit HalfSpaceTrees(HalfSpaceOptions settings);

  /// Returns an anomaly score from 0 (normal) to 1. Empty until the first window is full, and if all features are missing.
  std::optional<double> predict(const Features& features) const;
  void learn(const Features& features);

  std::uint8_t version = kStoredVersion;
  HalfSpaceOptions options;
  FeatureCount count;
  std::vector<HalfSpaceCut> cuts;
  std::vector<std::uint32_t> masses;
  std::vector<FeaturePlacement> placements;
  std::vector<double> window;

  friend bool operator==(const HalfSpaceTrees&, const HalfSpaceTrees&) = default;

 private:
  std::size_t branches() const { return (std::size_t{1} << options.height) - 1; }
  std::size_t nodes() const { return 2 * branches() + 1; }
  void plant();
  void close_window();
  void place(std::span<const double> numbers, std::span<double> point) const;
  std::size_t child(std::size_t tree, std::size_t node, std::span<const double> point) const;
};
WEIR_LAZY_RECORD(HalfSpaceTrees, version, options, count, cuts, masses, placements, window);

}  // namespace weir::learning
