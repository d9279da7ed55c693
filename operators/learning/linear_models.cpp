#include <weir/operators/linear_models.hpp>

#include <algorithm>
#include <array>
#include <string>

#include <weir/base/hash.hpp>
#include <weir/base/result.hpp>

namespace weir::learning {
namespace {

/// Gradients are clipped to this value, so that a diverging descent stays finite and can recover.
constexpr double kSteepestSlope = 1e12;

double sigmoid(double sum) { return 1 / (1 + std::exp(-sum)); }

}  // namespace

LinearModel::LinearModel(const LinearOptions& settings) : options(settings) {
  require_between("rate", options.rate, 0, 1);
  require_between("intercept_rate", options.intercept_rate, 0, 1);
  require_between("l2", options.l2, 0, 1);
  require_between("max_categories", options.max_categories, 0, 10'000'000);
}

std::span<const double> LinearModel::prepared(const Features& features, std::span<double> room) const {
  if (!options.scale) return features.numbers;
  scaler.transform(features.numbers, room);
  return room.first(features.numbers.size());
}

double LinearModel::sum(std::span<const double> numbers, std::span<const Category> categories) const {
  double total = 0;
  for (std::size_t i = 0; i < weights.size(); ++i) {
    if (is_present(numbers[i])) total += weights[i] * numbers[i];
  }
  for (std::size_t i = 0; i < categories.size(); ++i) {
    const auto found = category_weights.find(hash_join(i, categories[i]));
    if (found != category_weights.end()) total += found->second;
  }
  return total + intercept;
}

double LinearModel::sum(const Features& features) const {
  count.check(features);
  std::array<double, kMostFeatures> room;
  return sum(prepared(features, room), features.categories);
}

void LinearModel::descend(const Features& features, double label, Slope slope_of) {
  if (count.settle(features)) weights.resize(count.numbers);
  if (options.scale) scaler.learn(features);
  std::array<double, kMostFeatures> room;
  const std::span<const double> numbers = prepared(features, room);
  const double slope = std::clamp(slope_of(sum(numbers, features.categories), label), -kSteepestSlope, kSteepestSlope);
  const auto step = [&](double& weight, double feature) { weight -= options.rate * (slope * feature + options.l2 * weight); };

  intercept -= options.intercept_rate * slope;
  for (std::size_t i = 0; i < numbers.size(); ++i) {
    if (is_present(numbers[i])) step(weights[i], numbers[i]);
  }
  for (std::size_t i = 0; i < features.categories.size(); ++i) {
    if (features.categories[i] != kNoCategory) step(category_weights[hash_join(i, features.categories[i])], 1);
  }
  if (category_weights.size() > options.max_categories) {
    throw PermanentFailure(
        "a regression has seen more distinct strings than max_categories; raise it, or leave out features that are "
        "different in most records, such as ids. The limit is " +
        std::to_string(options.max_categories));
  }
}

void LinearRegression::learn(const Features& features, double label) {
  if (is_present(label)) descend(features, label, [](double sum, double wanted) { return 2 * (sum - wanted); });
}

double LogisticRegression::predict(const Features& features) const { return sigmoid(sum(features)); }

void LogisticRegression::learn(const Features& features, bool label) {
  descend(features, label ? 1 : 0, [](double sum, double wanted) { return sigmoid(sum) - wanted; });
}

}  // namespace weir::learning
