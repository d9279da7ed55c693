#include <weir/operators/trainer.hpp>

#include <algorithm>
#include <vector>

#include <weir/base/mapped.hpp>
#include <weir/base/text.hpp>
#include <weir/operators/accuracy.hpp>

namespace weir::learning {
namespace {

struct OptionText {
  std::string name;
  std::string value;
  bool fixed = false;

  std::string text() const { return name + " = " + value; }
};

std::string option_text(bool value) { return value ? "true" : "false"; }
std::string option_text(double value) { return setting_text(value); }
std::string option_text(std::uint32_t value) { return std::to_string(value); }
std::string option_text(const std::vector<FeatureRange>& ranges) {
  const auto text_of = [](const FeatureRange& range) { return setting_text(range.least) + " to " + setting_text(range.most); };
  return ranges.empty() ? "none" : joined(mapped(ranges, text_of), ", ");
}

template <class L>
std::vector<OptionText> options_of(const L& learner) {
  std::vector<OptionText> all;
  if constexpr (requires { learner.options; }) {
    for_each_field<decltype(L::options)>(
        [&](const auto& field) { all.push_back({std::string(field.name), option_text(learner.options.*field.member)}); });
  }
  if constexpr (requires { L::kFixedOptions; }) {
    for (OptionText& option : all) option.fixed = std::ranges::count(L::kFixedOptions, option.name) > 0;
  }
  return all;
}

[[noreturn]] void refuse_change(const std::string& learner, const std::string& before, const std::string& now) {
  throw PermanentFailure(learner +
                         " cannot continue from its stored model; to start over, give it another name or drop its state. It had " + before +
                         ", and now has " + now);
}

void require_same_shape(const std::vector<OptionText>& before, const std::vector<OptionText>& now) {
  for (std::size_t i = 0; i < now.size(); ++i) {
    if (now[i].fixed && before[i].value != now[i].value) refuse_change("a learner", before[i].text(), now[i].text());
  }
}

void declare_fixed(OperatorState& state, const std::string& name, const std::string& text) {
  if (const auto before = state.label(name, text)) refuse_change("the learner '" + state.scope().operator_name + "'", *before, text);
}

std::uint64_t missing_in(double value) { return is_present(value) ? 0 : 1; }
std::uint64_t missing_in(const Interaction& interaction) { return (interaction.user ? 0 : 1) + (interaction.item ? 0 : 1); }
std::uint64_t missing_in(const Features& features) {
  const auto numbers = std::ranges::count_if(features.numbers, [](double number) { return !is_present(number); });
  return static_cast<std::uint64_t>(numbers + std::ranges::count(features.categories, kNoCategory));
}

/// Whether a record has anything to learn from.
template <class Input, class Label>
bool teaches(const Input& input, const std::optional<Label>& label) {
  if (!label) return false;
  if constexpr (std::is_same_v<Label, double>) {
    if (!is_present(*label)) return false;
  }
  if constexpr (!std::is_same_v<Input, Features>) return missing_in(input) == 0;
  else if constexpr (std::is_same_v<Label, NoLabel>) return std::ranges::any_of(input.numbers, is_present);
  else return true;
}

/// One training step for each type of learner: predicts a record, updates the metrics, and learns from the record.
template <class L>
struct TrainingStep;

template <>
struct TrainingStep<StandardScaler> {
  TrainingStep(const std::string&, const StandardScaler&) {}
  static std::vector<double> run(StandardScaler& scaler, const Features& features, NoLabel) {
    std::vector<double> scaled = scaler.predict(features);
    scaler.learn(features);
    return scaled;
  }
};

template <class L, class Gauges>
struct RegressionStep {
  RegressionStep(const std::string& prefix, const L&) : gauges(prefix) {}
  double run(L& regression, const Features& features, LabelOf<L> label) {
    const double prediction = regression.predict(features);
    gauges.add(prediction, label);
    regression.learn(features, label);
    return prediction;
  }
  Gauges gauges;
};
template <>
struct TrainingStep<LinearRegression> : RegressionStep<LinearRegression, ErrorGauges> {
  using RegressionStep::RegressionStep;
};
template <>
struct TrainingStep<LogisticRegression> : RegressionStep<LogisticRegression, ClassGauges> {
  using RegressionStep::RegressionStep;
};

template <>
struct TrainingStep<KMeans> {
  TrainingStep(const std::string& prefix, const KMeans&) : distance(prefix + "distance") {}
  std::optional<Cluster> run(KMeans& means, const Features& features, NoLabel) {
    const std::optional<Cluster> cluster = means.predict(features);
    if (cluster) distance.add(cluster->distance);
    means.learn(features);
    return cluster;
  }
  MeanGauge distance;
};

template <>
struct TrainingStep<HoeffdingTree> {
  TrainingStep(const std::string& prefix, const HoeffdingTree&) : gauges(prefix), drifts(prefix + "drifts") {}
  Classification run(HoeffdingTree& tree, const Features& features, const std::string& label) {
    Classification prediction = tree.predict(features);
    gauges.add(prediction, label);
    const std::int64_t before = tree.restarts;
    tree.learn(features, label);
    if (tree.restarts != before) drifts.add();
    return prediction;
  }
  ClassGauges gauges;
  metric::Counter drifts;
};

template <>
struct TrainingStep<HalfSpaceTrees> {
  TrainingStep(const std::string& prefix, const HalfSpaceTrees&) : scores(prefix + "score") {}
  std::optional<double> run(HalfSpaceTrees& trees, const Features& features, NoLabel) {
    const std::optional<double> score = trees.predict(features);
    if (score) scores.add(*score);
    trees.learn(features);
    return score;
  }
  MeanGauge scores;
};

template <>
struct TrainingStep<Adwin> {
  TrainingStep(const std::string& prefix, const Adwin&) : drifts(prefix + "drifts") {}
  Drift run(Adwin& adwin, double value, NoLabel) const {
    const Drift drift = adwin.update(value);
    if (drift.detected) drifts.add();
    return drift;
  }
  metric::Counter drifts;
};

template <>
struct TrainingStep<MatrixFactorization> {
  TrainingStep(const std::string& prefix, const MatrixFactorization& first)
      : gauges(prefix, first.options), forgotten(prefix + "forgotten") {}
  Recommendation run(MatrixFactorization& model, const Interaction& interaction, double rating) {
    Recommendation prediction = model.predict(interaction);
    gauges.add(interaction, prediction, rating);
    const std::int64_t before = model.forgotten;
    model.learn(interaction, rating);
    forgotten.add(static_cast<std::uint64_t>(model.forgotten - before));
    return prediction;
  }
  RecommendationGauges gauges;
  metric::Counter forgotten;
};

}  // namespace

template <Learner L>
struct Trainer<L>::Metrics {
  Metrics(const std::string& prefix, const L& first)
      : step(prefix, first), learned(prefix + "learned"), only_predicted(prefix + "only_predicted"), missing(prefix + "missing_features") {}

  TrainingStep<L> step;
  metric::Counter learned;
  metric::Counter only_predicted;
  metric::Counter missing;
};

template <Learner L>
void Trainer<L>::open(KeyedState& state, const TrainerOptions& options) {
  state_ = state.value<L>(options.name, options.state);
  metrics_ = std::make_shared<Metrics>(options.metric_prefix, first_);
}

template <Learner L>
const L* Trainer<L>::stored() {
  const L* learner = state_.get();
  if (learner == nullptr) return nullptr;
  if (learner->version != kStoredVersion) require_known_version(learner->version);
  if constexpr (requires { first_.options; }) {
    if (learner->options != first_.options) [[unlikely]] {
      require_same_shape(options_of(*learner), options_of(first_));
      L& changed = state_.edit();
      changed.options = first_.options;
      return &changed;
    }
  }
  return learner;
}

template <Learner L>
const L& Trainer<L>::learner() {
  const L* learner = stored();
  return learner == nullptr ? first_ : *learner;
}

template <Learner L>
auto Trainer<L>::predict(const Input& input) -> Prediction {
  Prediction prediction = learner().predict(input);
  metrics_->only_predicted.add();
  metrics_->missing.add(missing_in(input));
  return prediction;
}

template <Learner L>
auto Trainer<L>::learn(const Input& input, const std::optional<LabelOf<L>>& label) -> Prediction {
  if (!teaches(input, label)) return predict(input);
  const bool is_new = stored() == nullptr;
  L& learner = state_.edit();
  if (is_new) learner = first_;
  metrics_->learned.add();
  metrics_->missing.add(missing_in(input));
  return metrics_->step.run(learner, input, *label);
}

template <Learner L>
void Trainer<L>::declare(OperatorState& state, const std::string& features) const {
  declare_fixed(state, "algorithm", "the algorithm " + std::string(L::kName));
  declare_fixed(state, "features", features);
  for (const OptionText& option : options_of(first_)) {
    if (option.fixed) declare_fixed(state, option.name, option.text());
    else state.setting(option.name, option.value, "it keeps what it has learned");
  }
}

template class Trainer<StandardScaler>;
template class Trainer<LinearRegression>;
template class Trainer<LogisticRegression>;
template class Trainer<KMeans>;
template class Trainer<HoeffdingTree>;
template class Trainer<HalfSpaceTrees>;
template class Trainer<Adwin>;
template class Trainer<MatrixFactorization>;

}  // namespace weir::learning
