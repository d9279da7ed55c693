// Online learning: the learner predicts each record, and then learns from it. <weir/weir.hpp> does not include this header.
//
//   using namespace weir::learning;
//   learn(flights.key_by(&Flight::origin), "delay",
//         Learning{.learner = LinearRegression({.rate = 0.02}), .features = features(&Flight::hour, &Flight::carrier), .label = &Flight::delay})
//
// On a keyed stream each key has its own learner. Otherwise all records share one learner, which runs in a single task. Records are learned
// in arrival order, which after sorted() is event-time order. A record whose label is an empty optional is only predicted. The manual's
// page on online learning describes the learners and their metrics.
#pragma once

#include <memory>
#include <string>
#include <utility>

#include <weir/operators/feature_list.hpp>
#include <weir/operators/keyed_function.hpp>
#include <weir/operators/named_step.hpp>
#include <weir/operators/trainer.hpp>

namespace weir::learning {

/// Describes a learner and its inputs.
template <class L, class Inputs, class Label = NoLabel>
struct Learning {
  L learner;                                  // every key begins with a copy
  Inputs features;                            // what features() returns
  Label label = {};                           // a member or computed(); for supervised learners
  std::optional<Duration> time_to_live = {};  // a key's learner expires this long after it last learned
};

/// A record, and the prediction that the learner made before learning from it.
template <class T, class Prediction>
struct Predicted {
  T record{};
  Prediction prediction{};

  friend bool operator==(const Predicted&, const Predicted&) = default;
};
template <class T, class P>
constexpr auto weir_fields(const Predicted<T, P>*) {
  return std::make_tuple(make_field("record", &Predicted<T, P>::record), make_field("prediction", &Predicted<T, P>::prediction));
}
template <class T, class P>
constexpr std::string_view weir_record_name(const Predicted<T, P>*) {
  return "Predicted";
}

namespace detail {

template <class T, class L, class Inputs, class Label>
class LearnRecords {
 public:
  using Out = Predicted<T, typename L::Prediction>;

  explicit LearnRecords(Learning<L, Inputs, Label> learning)
      : trainer_(std::move(learning.learner)),
        features_(std::move(learning.features)),
        label_(std::move(learning.label)),
        time_to_live_(learning.time_to_live) {}

  void declare(OperatorState& state) const {
    if constexpr (Supervised<L>) trainer_.declare(state, features_.text() + " and the label " + name_of(label_));
    else trainer_.declare(state, features_.text());
  }
  void open(KeyedState& state) { trainer_.open(state, {.state = {.time_to_live = time_to_live_}}); }

  void process(const T& record, ProcessContext<Out>& context) {
    features_.read(record, input_);
    if constexpr (Supervised<L>) context.emit({record, trainer_.learn(input_, value_as<LabelOf<L>>(std::invoke(label_, record)))});
    else context.emit({record, trainer_.learn(input_)});
  }

 private:
  Trainer<L> trainer_;
  Inputs features_;
  Label label_;
  std::optional<Duration> time_to_live_;
  typename L::Input input_{};
};

template <class T, class KeyOf, class F>
class LearnOperator final : public KeyedFunction<KeyOfResult<T, KeyOf>, F> {
 public:
  LearnOperator(std::shared_ptr<const FunctionPrototype<F>> prototype, KeyOf key_of)
      : KeyedFunction<KeyOfResult<T, KeyOf>, F>(std::move(prototype)), key_of_(std::move(key_of)) {}

  void process(BatchPtr batch, std::uint32_t) override {
    const auto& in = batch_of<T>(*batch);
    this->each(in, key_of_, [this](const T& record, auto& context) { this->function().process(record, context); });
    this->done(in.records.size());
  }

 private:
  void open_function(F& function, KeyedState& state) override {
    function.declare(this->context().state());
    function.open(state);
  }

  KeyOf key_of_;
};

}  // namespace detail

/// Yields Predicted<T, L::Prediction>, with a learner for each key.
template <class T, class KeyOf, Learner L, class Inputs, class Label>
auto learn(const KeyedStream<T, KeyOf>& stream, const std::string& name, Learning<L, Inputs, Label> learning, StepOptions options = {}) {
  using Out = Predicted<T, typename L::Prediction>;
  constexpr bool features_suit = requires { requires Inputs::template suit<L, T>(); };
  static_assert(
      features_suit,
      "learn: give features(...) of members or computed(\"name\", function): numbers, and for regressions and Hoeffding trees also "
      "strings; for ADWIN one number; for a matrix factorisation the ids of a user and of an item");
  constexpr bool label_suits = Supervised<L> ? LabelFor<Label, L, T> : std::is_same_v<Label, NoLabel>;
  static_assert(label_suits,
                "learn: the label is a member or computed(\"name\", function): a number for a linear regression or a matrix factorisation, "
                "a bool for a logistic regression, a string, bool or integer for a Hoeffding tree; other learners take none");
  if constexpr (features_suit && label_suits) {
    using F = detail::LearnRecords<T, L, Inputs, Label>;
    auto prototype = std::make_shared<FunctionPrototype<F>>(F(std::move(learning)));
    return stream.stream().template step<Out>("learn", named("learn", name, std::move(options)), [prototype, key_of = stream.key_of()] {
      return std::make_unique<detail::LearnOperator<T, KeyOf, F>>(prototype, key_of);
    });
  } else {
    return Stream<Out>(stream.stream().graph(), stream.stream().node(), stream.stream().port());
  }
}

/// The key for a learner that all records share. Use `stream.key_by(Shared{}).sorted("in order")` to learn in event-time order.
struct Shared {
  std::int32_t operator()(const auto&) const { return 0; }
};

/// Like the keyed overload, but with one learner for all records.
template <class T, Learner L, class Inputs, class Label>
auto learn(const Stream<T>& stream, const std::string& name, Learning<L, Inputs, Label> learning, StepOptions options = {}) {
  if (!options.parallelism) options.parallelism = 1;
  return learn(stream.key_by(Shared{}), name, std::move(learning), std::move(options));
}

}  // namespace weir::learning
