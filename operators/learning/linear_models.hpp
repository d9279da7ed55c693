// Linear and logistic regression by stochastic gradient descent. Both keep a weight for each number, one for each category that they have
// met (one-hot encoding), and an intercept. They differ in the loss: squared error, and log loss.
//
//   stored := version options count scaler intercept weight* (key weight)*       key := hash_join(position, category)
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <vector>

#include <weir/operators/standard_scaler.hpp>

namespace weir::learning {

struct LinearOptions {
  double rate = 0.01;                      // the learning rate
  double intercept_rate = 0.01;            // the intercept's learning rate
  double l2 = 0;                           // the strength of L2 regularisation of the weights of a record's features
  bool scale = true;                       // whether numbers are standardised first, without which large ones make the descent diverge
  std::uint32_t max_categories = 100'000;  // the limit over all features; exceeding it fails the job

  friend bool operator==(const LinearOptions&, const LinearOptions&) = default;
};
WEIR_LAZY_RECORD(LinearOptions, rate, intercept_rate, l2, scale, max_categories);

/// What the two regressions share.
struct LinearModel {
  using Input = Features;
  /// The derivative of the loss with respect to the weighted sum.
  using Slope = double (*)(double sum, double label);
  static constexpr std::array kFixedOptions{"scale"};

  LinearModel() = default;
  explicit LinearModel(const LinearOptions& settings);

  /// The intercept plus the weighted features.
  double sum(const Features& features) const;
  void descend(const Features& features, double label, Slope slope_of);

  std::uint8_t version = kStoredVersion;
  LinearOptions options;
  FeatureCount count;
  StandardScaler scaler;
  double intercept = 0;
  std::vector<double> weights;  // of the numbers, after scaling
  std::map<std::uint64_t, double> category_weights;

  friend bool operator==(const LinearModel&, const LinearModel&) = default;

 private:
  std::span<const double> prepared(const Features& features, std::span<double> room) const;
  double sum(std::span<const double> numbers, std::span<const Category> categories) const;
};

struct LinearRegression : LinearModel {
  using Label = double;
  using Prediction = double;
  static constexpr std::string_view kName = "linear regression";
  using LinearModel::LinearModel;

  double predict(const Features& features) const { return sum(features); }
  /// Ignores a record whose label is missing (see is_present()).
  void learn(const Features& features, double label);
};
WEIR_LAZY_RECORD(LinearRegression, version, options, count, scaler, intercept, weights, category_weights);

struct LogisticRegression : LinearModel {
  using Label = bool;
  using Prediction = double;
  static constexpr std::string_view kName = "logistic regression";
  using LinearModel::LinearModel;

  /// The probability that the label is true.
  double predict(const Features& features) const;
  void learn(const Features& features, bool label);
};
WEIR_LAZY_RECORD(LogisticRegression, version, options, count, scaler, intercept, weights, category_weights);

}  // namespace weir::learning
