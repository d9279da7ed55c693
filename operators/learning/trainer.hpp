// A learner as keyed state: each key has one, which is tested on a record before it learns from it. learn() and SQL are made of this.
// Use it in a process function of your own where labels come later than their records, or by another stream:
//
//   weir::learning::Trainer<LinearRegression> trainer{LinearRegression({.rate = 0.02})};
//   void open(weir::KeyedState& state) { trainer.open(state); }
//   void on_first(const Departure& flight, auto& context) { context.emit({flight.id, trainer.predict({flight.hour, flight.wind})}); }
//   void on_second(const Arrival& flight, auto&) { trainer.learn({flight.hour, flight.wind}, flight.delay); }
//
// It is a state handle, and refers to the learner of the current key. A stored learner takes over the options that the job has now;
// where one of its kFixedOptions differs, a call throws PermanentFailure. One thread.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include <weir/operators/learners.hpp>
#include <weir/state/keyed_state.hpp>

namespace weir::learning {

struct TrainerOptions {
  std::string name = "learner";    // of the state
  std::string metric_prefix = {};  // tells apart the metrics of two trainers in one function
  StateOptions state = {};         // a time to live: a key whose learner has expired begins anew
};

template <Learner L>
class Trainer {
 public:
  using Input = typename L::Input;
  using Prediction = typename L::Prediction;

  /// Every key begins with a copy of `first`, which may have learned already.
  explicit Trainer(L first) : first_(std::move(first)) {}

  void open(KeyedState& state, const TrainerOptions& options = {});

  /// Learns nothing, and makes no state for a new key.
  Prediction predict(const Input& input);
  /// Returns the prediction from before it has learned. Without a label, or with one that is NaN or infinite, it only predicts.
  Prediction learn(const Input& input, const std::optional<LabelOf<L>>& label);
  Prediction learn(const Input& input)
    requires Unsupervised<L>
  {
    return learn(input, NoLabel{});
  }

  /// Of the current key. Valid until the next call.
  const L& learner();

  /// For operators: declares the learner's options, and what its `features` are in any words, so that a job or an upgrade is refused
  /// before it starts. Throws PermanentFailure if the checkpoint has another learner, other features or other fixed options.
  void declare(OperatorState& state, const std::string& features) const;

 private:
  struct Metrics;

  /// Null if the key has none.
  const L* stored();

  L first_;
  Value<L> state_;
  std::shared_ptr<Metrics> metrics_;  // with copies, since functions must be copyable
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
