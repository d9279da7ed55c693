// Operator metrics for how well a learner predicts records that it has not learned yet (prequential evaluation). Each task reports over all
// its keys, and the metrics reset when the job restarts. Create these objects while the operator is being opened.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include <weir/dataflow/metric.hpp>
#include <weir/operators/learners.hpp>

namespace weir::learning {

/// Two gauges: NAME, the mean of all values, and NAME_recent, the mean of about the last thousand. Both are unset until the first value.
class MeanGauge {
 public:
  enum class Shown : std::uint8_t { Mean, Root };
  explicit MeanGauge(const std::string& name, Shown shown = Shown::Mean);

  void add(double value);

 private:
  metric::Gauge all_;
  metric::Gauge recent_;
  Shown shown_;
  double count_ = 0;
  double mean_ = 0;
  double recent_mean_ = 0;
};

/// Regression metrics: mae and rmse.
class ErrorGauges {
 public:
  explicit ErrorGauges(const std::string& prefix) : absolute_(prefix + "mae"), squared_(prefix + "rmse", MeanGauge::Shown::Root) {}

  void add(double prediction, double label);

 private:
  MeanGauge absolute_;
  MeanGauge squared_;
};

/// Classification metrics: accuracy and log_loss.
class ClassGauges {
 public:
  explicit ClassGauges(const std::string& prefix) : accuracy_(prefix + "accuracy"), loss_(prefix + "log_loss") {}

  void add(double probability, bool label);
  void add(const Classification& prediction, const std::string& label);

 private:
  void add_loss(double probability_of_label);

  MeanGauge accuracy_;
  MeanGauge loss_;
};

/// Recommendation metrics: the rating errors (except for clicks), and hit_rate, the fraction of items that were among those recommended.
class RecommendationGauges {
 public:
  RecommendationGauges(const std::string& prefix, const FactorizationOptions& options);

  void add(const Interaction& interaction, const Recommendation& prediction, double rating);

 private:
  std::optional<ErrorGauges> errors_;
  std::optional<MeanGauge> hits_;
};

}  // namespace weir::learning
