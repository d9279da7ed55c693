// Learners as operators of C++ jobs. Their arithmetic is compared with River's in tests/models/learning_test.py.
#include <weir/operators/learn.hpp>

#include <doctest/doctest.h>

#include <limits>
#include <map>

#include <weir/base/hash.hpp>
#include <weir/operators/connect.hpp>
#include <weir/testing/harness.hpp>

using namespace weir;
using namespace weir::learning;

namespace {

struct Sample {
  std::int32_t key = 0;
  std::optional<double> x;
  double z = 0;
  std::string colour;
  std::optional<double> y;
};
WEIR_RECORD(Sample, key, x, z, colour, y);

Sample sample(std::int32_t n) {
  const std::uint64_t bits = hash_integer(static_cast<std::uint64_t>(n) + 1);
  const auto x = static_cast<double>(bits % 100);
  return {n % 5, x, static_cast<double>(bits >> 8 & 15), bits >> 20 & 1 ? "red" : "green", (n % 5 + 1) * x + (bits >> 20 & 1 ? 30 : 0)};
}

auto regression(LinearOptions options = {}, std::optional<double> Sample::* feature = &Sample::x) {
  return Learning{.learner = LinearRegression(options), .features = features(feature, &Sample::colour), .label = &Sample::y};
}

/// A job with one learner for each key.
template <class Plan>
struct LearningJob {
  using Prediction = typename decltype(Plan::learner)::Prediction;

  explicit LearningJob(const Plan& plan) : out(job.output(learn(in.key_by(&Sample::key), "model", plan))) {}
  Prediction answer(const Sample& record) {
    in.push(record);
    return out.take().at(0).prediction;
  }

  Harness job{2};
  Harness::Input<Sample> in = job.input<Sample>();
  Harness::Output<Predicted<Sample, Prediction>> out;
};

struct LateLabels {
  using Out = double;
  Trainer<LinearRegression> trainer{LinearRegression({.scale = false})};
  void open(KeyedState& state) { trainer.open(state); }
  void on_first(const Sample& question, auto& context) { context.emit(trainer.predict(Features(question.z))); }
  void on_second(const Sample& answer, auto&) { trainer.learn(Features(answer.z), answer.y); }
};

}  // namespace

TEST_CASE("each key has a learner that is tested before it learns, also after restores at other parallelisms") {
  LearningJob running(regression());
  std::map<std::int32_t, LinearRegression> plain;
  for (std::int32_t n = 0; n < 600; ++n) {
    if (n % 200 == 100) running.job.restore(running.job.snapshot(), n < 300 ? 3 : 1);
    const Sample record = sample(n);
    REQUIRE(running.answer(record) == plain[record.key].predict({record.x, record.colour}));
    plain[record.key].learn({record.x, record.colour}, *record.y);
  }
}

TEST_CASE("a stream without keys shares one learner") {
  Harness job(3);
  const auto in = job.input<Sample>();
  const auto out = job.output(learn(in, "model", regression()));
  LinearRegression plain;
  for (std::int32_t n = 0; n < 20; ++n) {
    const Sample record = sample(n);
    in.push(record);
    REQUIRE(out.take().at(0).prediction == plain.predict({record.x, record.colour}));
    plain.learn({record.x, record.colour}, *record.y);
  }
}

TEST_CASE("a record without a usable label is only predicted, and a feature that is no number is left out") {
  constexpr double kInfinity = std::numeric_limits<double>::infinity();
  LearningJob running(regression());
  for (std::int32_t n = 0; n < 100; ++n) running.answer(sample(n));
  const Sample question{0, 50, 0, "red", std::nullopt};
  const double before = running.answer(question);
  for (const double label : {kMissing, kInfinity}) CHECK(running.answer({0, 50, 0, "red", label}) == before);
  CHECK(running.answer(question) == before);

  const double without = running.answer({0, std::nullopt, 0, "red", std::nullopt});
  for (const double x : {kMissing, kInfinity, -kInfinity}) CHECK(running.answer({0, x, 0, "red", std::nullopt}) == without);
  for (const double x : {kMissing, kInfinity, -kInfinity}) running.answer({0, x, 0, "red", without});
  CHECK(running.answer(question) == doctest::Approx(before));
}

TEST_CASE("stored learners take another rate, and are refused other features or another shape") {
  LearningJob first(regression());
  for (std::int32_t n = 0; n < 100; ++n) first.answer(sample(n));
  const Harness::Snapshot saved = first.job.snapshot();
  const double learned = first.answer(sample(100));

  LearningJob frozen(regression({.rate = 0, .intercept_rate = 0}));
  frozen.job.restore(saved);
  CHECK(frozen.answer(sample(100)) == learned);

  const auto refusal = [&](const auto& plan) {
    try {
      LearningJob(plan).job.restore(saved);
    } catch (const Failure& failure) {
      return std::string(failure.what());
    }
    return std::string();
  };
  CHECK(refusal(regression({.scale = false})).ends_with("It had scale = true, and now has scale = false"));
  CHECK(refusal(regression({}, &Sample::y))
            .ends_with("It had the features x, colour and the label y, and now has the features y, colour and the label y"));
}

TEST_CASE("a learner that has learned nothing for its time to live begins anew") {
  auto plan = regression();
  plan.time_to_live = Duration(1000);
  LearningJob running(plan);
  running.answer({0, 1, 0, "red", 5});
  CHECK(running.answer({0, 1, 0, "red", 5}) > 0);
  running.job.advance_clock(Duration(1000));
  CHECK(running.answer({0, 1, 0, "red", 5}) == 0);
}

TEST_CASE("labels of trees and ids of recommendations may be booleans, integers and texts") {
  const auto large = computed("large", [](const Sample& record) { return record.z > 7; });
  LearningJob tree(Learning{.learner = HoeffdingTree(), .features = features(&Sample::z), .label = large});
  CHECK(tree.answer(sample(0)).label() == std::nullopt);
  for (std::int32_t n = 0; n < 200; ++n) tree.answer(sample(n));
  CHECK(tree.answer({0, 0, 15, "", 0}).label() == "true");

  LearningJob ratings(
      Learning{.learner = MatrixFactorization({.top_n = 1}), .features = features(&Sample::key, &Sample::colour), .label = &Sample::y});
  ratings.answer({0, 0, 0, "red", 4});
  CHECK(ratings.answer({0, 0, 0, "green", std::nullopt}).top.empty());  // the user has seen the only item
}

TEST_CASE("a trainer in a function of one's own learns labels that come by another stream") {
  Harness job;
  const auto questions = job.input<Sample>();
  const auto answers = job.input<Sample>();
  const auto out = job.output(questions.key_by(&Sample::key).connect(answers.key_by(&Sample::key)).process("late", LateLabels{}));
  for (std::int32_t n = 0; n < 400; ++n) answers.push({1, 0, 1.0 + n % 2, "", 3.0 + 3 * (n % 2)});
  questions.push({1, 0, 2, "", std::nullopt});
  questions.push({2, 0, 2, "", std::nullopt});
  const std::vector<double> predictions = out.take();
  CHECK(predictions.at(0) == doctest::Approx(6).epsilon(0.05));
  CHECK(predictions.at(1) == 0);
}
