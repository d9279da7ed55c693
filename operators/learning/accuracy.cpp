#include <weir/operators/accuracy.hpp>

#include <algorithm>

namespace weir::learning {
namespace {

constexpr double kRecentValues = 1000;
constexpr double kLeastProbability = 1e-15;  // one certain mistake must not make the log loss infinite

}  // namespace

MeanGauge::MeanGauge(const std::string& name, Shown shown) : all_(name), recent_(name + "_recent"), shown_(shown) {
  all_.set(kMissing);
  recent_.set(kMissing);
}

void MeanGauge::add(double value) {
  count_ += 1;
  mean_ += (value - mean_) / count_;
  recent_mean_ += (value - recent_mean_) / std::min(count_, kRecentValues);
  all_.set(shown_ == Shown::Root ? std::sqrt(mean_) : mean_);
  recent_.set(shown_ == Shown::Root ? std::sqrt(recent_mean_) : recent_mean_);
}

void ErrorGauges::add(double prediction, double label) {
  const double error = std::min(std::abs(prediction - label), 1e100);
  absolute_.add(error);
  squared_.add(error * error);
}

void ClassGauges::add_loss(double probability_of_label) { loss_.add(-std::log(std::max(probability_of_label, kLeastProbability))); }

void ClassGauges::add(double probability, bool label) {
  accuracy_.add((probability > 0.5) == label ? 1 : 0);
  add_loss(label ? probability : 1 - probability);
}

void ClassGauges::add(const Classification& prediction, const std::string& label) {
  if (prediction.classes.empty()) return;
  accuracy_.add(prediction.classes.front().label == label ? 1 : 0);
  add_loss(prediction.probability_of(label));
}

RecommendationGauges::RecommendationGauges(const std::string& prefix, const FactorizationOptions& options) {
  if (options.negatives == 0) errors_.emplace(prefix);
  if (options.top_n > 0) hits_.emplace(prefix + "hit_rate");
}

void RecommendationGauges::add(const Interaction& interaction, const Recommendation& prediction, double rating) {
  if (errors_) errors_->add(*prediction.rating, rating);
  if (hits_) hits_->add(std::ranges::find(prediction.top, *interaction.item, &RatedItem::item) != prediction.top.end() ? 1 : 0);
}

}  // namespace weir::learning
