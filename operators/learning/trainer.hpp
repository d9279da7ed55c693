// A learner as keyed state: each key has one, which is tested on a record before it learns from it. learn() and SQL are built on this. Use
// it in your own process function when labels arrive later than their records, or on another stream:
//
//   weir::learning::Trainer<LinearRegression> trainer{LinearRegression({.rate = 0.02})};
//   void open(weir::KeyedState& state) { trainer.open(state); }
//   void on_first(const Departure& flight, auto& context) { context.emit({flight.id, trainer.predict({flight.hour, flight.wind})}); }
//   void on_second(const Arrival& flight, auto&) { trainer.learn({flight.hour, flight.wind}, flight.delay); }
//
// A Trainer is a state handle that refers to the learner of the current key. A restored learner adopts the job's current options, but a
// call throws PermanentFailure if one of its kFixedOptions differs. Not thread-safe.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include <weir/operators/learners.hpp>
#include <weir/state/keyed_state.hpp>

namespace weir::learning {

struct TrainerOptions {
  std::string name = "learner";    // of the state
  std::string metric_prefix = {};  // distinguishes the metrics of two trainers in one function
  StateOptions state = {};         // with a TTL, a key whose learner has expired starts from scratch
};

template <Learner L>
class Trainer {
 public:
  using Input = typename L::Input;
  using Prediction = typename L::Prediction;

  /// Every key begins with a copy of `first`, which may have learned already.
  explicit Trainer(L first) : first_(std::move(first)) {}

  void open(KeyedState& state, const TrainerOptions& options = {});

  /// Predicts without learning, and creates no state for a new key.
  Prediction predict(const Input& input);
  /// Returns the prediction made before learning. If the label is absent, NaN or infinite, it only predicts.
  Prediction learn(const Input& input, const std::optional<LabelOf<L>>& label);
  Prediction learn(const Input& input)
    requires Unsupervised<L>
  {
    return learn(input, NoLabel{});
  }

  /// Returns the learner of the current key. The reference is valid until the next call.
  const L& learner();

  /// For operators: records the learner's options and a description of its `features`, so that an incompatible job or upgrade is rejected
  /// before it starts. Throws PermanentFailure if the checkpoint has a different learner, features or fixed options.
  void declare(OperatorState& state, const std::string& features) const;

 private:
  struct Metrics;

  /// Null if the key has none.
  const L* stored();

  L first_;
  Value<L> state_;
  std::shared_ptr<Metrics> metrics_;  // shared with copies, since functions must be copyable
};

extern template class Trainer<StandardScaler>;
extern template class Trainer<LinearRegression>;
extern template class Trainer<LogisticRegression>;
extern template class Trainer<KMeans>;
extern template class Trainer<HoeffdingTree>;
extern template class Trainer<HalfSpaceTrees>;
extern template class Trainer<Adwin>;
extern template class Trainer<MatrixFactorization>;

}  // namespace weir::learning
