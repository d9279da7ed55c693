#include <weir/operators/k_means.hpp>

#include <algorithm>
#include <array>

#include <weir/operators/seeded_random.hpp>

namespace weir::learning {
namespace {

std::vector<double> first_centres(const KMeansOptions& options, std::size_t dimensions) {
  SeededRandom random = SeededRandom::as_in_python(options.seed);
  std::vector<double> centres(options.clusters * dimensions);
  for (double& coordinate : centres) coordinate = random.normal();
  return centres;
}

std::optional<Cluster> nearest_centre(std::span<const double> centres, std::span<const double> point) {
  if (std::ranges::none_of(point, is_present)) return std::nullopt;
  std::int32_t nearest = 0;
  double least = std::numeric_limits<double>::infinity();
  for (std::int32_t number = 0; !centres.empty(); ++number, centres = centres.subspan(point.size())) {
    double squares = 0;
    for (std::size_t i = 0; i < point.size(); ++i) {
      if (is_present(point[i])) squares += (point[i] - centres[i]) * (point[i] - centres[i]);
    }
    if (squares < least) nearest = number;
    least = std::min(least, squares);
  }
  return Cluster{nearest, std::sqrt(least)};
}

}  // namespace

KMeans::KMeans(const KMeansOptions& settings) : options(settings) {
  require_between("clusters", options.clusters, 1, 10'000);
  require_between("rate", options.rate, 0, 1);
}

std::span<const double> KMeans::prepared(const Features& features, std::span<double> room) const {
  if (!options.scale) return features.numbers;
  scaler.transform(features.numbers, room);
  return room.first(features.numbers.size());
}

std::optional<Cluster> KMeans::predict(const Features& features) const {
  require_numbers(features, "k-means");
  count.check(features);
  std::array<double, kMostFeatures> room;
  const std::span<const double> point = prepared(features, room);
  return count.known() ? nearest_centre(centres, point) : nearest_centre(first_centres(options, point.size()), point);
}

void KMeans::learn(const Features& features) {
  require_numbers(features, "k-means");
  if (count.settle(features)) centres = first_centres(options, count.numbers);
  if (options.scale) scaler.learn(features);
  std::array<double, kMostFeatures> room;
  const std::span<const double> point = prepared(features, room);
  const std::optional<Cluster> cluster = nearest_centre(centres, point);
  if (!cluster) return;
  const std::span<double> centre = std::span(centres).subspan(static_cast<std::size_t>(cluster->number) * point.size());
  for (std::size_t i = 0; i < point.size(); ++i) {
    if (is_present(point[i])) centre[i] += options.rate * (point[i] - centre[i]);
  }
}

}  // namespace weir::learning
