// Records of a key in windows. What window() and window_all() return, and what can be done with it:
//
//   auto means = readings.key_by(&Reading::host)
//                    .window(sliding(5min, 1min), {.allowed_lateness = 30s})
//                    .aggregate("cpu", mean(&Reading::cpu));            // Stream of (key, start, end, value)
//   means.late.sink("late", …);                                         // records that came too late
//
// .trigger(…) and .evict(…) change when a window fires and what it sees. Results carry the window's last instant as their
// time. Records that are too late are dropped when nobody reads `late`.
//
// Tumbling and sliding event-time windows with an aggregate and the default trigger are sliced: a record costs the same
// however many windows it is in (see README.md). All others keep a pane per window.
#pragma once

#include <weir/base/make_as.hpp>
#include <weir/operators/flat_map.hpp>
#include <weir/operators/highest.hpp>
#include <weir/operators/named_step.hpp>
#include <weir/operators/usual_windows.hpp>
#include <weir/operators/window_function.hpp>
#include <weir/operators/window_operator.hpp>

namespace weir {

struct WindowOptions {
  Duration allowed_lateness{0};  // how long behind its end an event-time window still takes records
};

/// Results of windows, and the records of T that were too late for them.
template <class Out, class T>
struct WindowStream : Stream<Out> {
  explicit WindowStream(const Stream<Out>& results) : Stream<Out>(results), late(results.graph(), results.node(), 1) {}
  Stream<T> late;
};

/// Results of a struct's windows, with its side outputs.
template <class F, class T>
struct WindowProcessed : Processed<F> {
  WindowProcessed(const WindowStream<typename F::Out, T>& results, std::shared_ptr<FunctionPrototype<F>> prototype)
      : Processed<F>(results, std::move(prototype)), late(results.late) {}
  Stream<T> late;
};

/// Combines records pairwise; what reduce() makes of its function.
template <class T, class F>
struct Reduction {
  F combine;
  using Accumulator = std::optional<T>;
  using Result = T;
  Accumulator create() const { return std::nullopt; }
  void add(Accumulator& value, const T& record) const {
    if (value) value = combine(std::as_const(*value), record);
    else value = record;
  }
  void merge(Accumulator& value, const Accumulator& other) const {
    if (other) add(value, *other);
  }
  Result result(const Accumulator& value) const { return value.value_or(T{}); }
};

/// Yields the result as it is.
struct MakeBareResult {
  template <class K, class R>
  R operator()(const K&, const Window&, R result) const { return result; }
};

template <class Make, class K, class R>
concept WindowMake = std::copy_constructible<Make> && std::invocable<const Make&, const K&, const Window&, R> &&
                     Record<std::decay_t<std::invoke_result_t<const Make&, const K&, const Window&, R>>>;

namespace detail {

[[noreturn]] void refuse_windows(const char* verb, const std::string& name, const std::string& fault);

/// Throws Failure when the windows of a step make no sense. They are made before anyone knows whose they will be.
template <class Assigner>
void require_sound(const char* verb, const std::string& name, const Assigner& assigner) {
  if constexpr (requires { { assigner.fault } -> std::convertible_to<std::string>; }) {
    if (!assigner.fault.empty()) refuse_windows(verb, name, assigner.fault);
  }
}

/// What the node of a window operator is made from. Borrows it all.
struct WindowStep {
  const char* verb;
  const std::string& name;
  const StepOptions& options;
  const RecordType& input;
  bool keyed;  // otherwise one task has all records
  bool by_event_time;
  bool by_clock;
};

/// Throws Failure when the name is empty, or the records lack event times that the windows go by.
NodeId add_windows(const StreamBase& stream, const WindowStep& step, OperatorFactory make);

}  // namespace detail

template <class T, class KeyOf, class Assigner, class Trigger, class Evict>
class Windowed {
 public:
  using K = KeyOfResult<T, KeyOf>;

  Windowed(Stream<T> stream, KeyOf key_of, Assigner assigner, Trigger trigger, Evict evictor, WindowOptions options)
      : stream_(std::move(stream)), key_of_(std::move(key_of)), assigner_(std::move(assigner)), trigger_(std::move(trigger)),
        evictor_(std::move(evictor)), options_(options) {}

  /// When windows fire; see trigger.hpp.
  template <class Other>
  auto trigger(Other trigger) const {
    static_assert(WindowTrigger<Other>, "trigger: give one of trigger.hpp, or a type with State, on_element, on_event_time, "
                                        "on_processing_time and on_merge");
    return Windowed<T, KeyOf, Assigner, Other, Evict>(stream_, key_of_, assigner_, trigger, evictor_, options_);
  }

  /// What windows drop when they fire; see evictor.hpp.
  template <class Other>
  auto evict(Other evictor) const {
    static_assert(Evictor<Other, T>, "evict: give one of evictor.hpp, or a type with evict(elements, window)");
    return Windowed<T, KeyOf, Assigner, Trigger, Other>(stream_, key_of_, assigner_, trigger_, evictor, options_);
  }

  /// Any aggregate of aggregate.hpp. `make(key, window, result)` makes the record to yield; without it that is
  /// WindowResult: key, start, end, value.
  template <class A, class Make = MakeWindowResult>
  auto aggregate(const std::string& name, A aggregate, Make make = {}, StepOptions options = {}) const {
    constexpr bool valid = Aggregate<A, T>;
    static_assert(valid, "aggregate: give count(), sum(&T::m), mean(&T::m), … or a type with create, add, merge and result");
    if constexpr (valid) {
      using Result = typename A::Result;
      constexpr bool makes = WindowMake<Make, K, Result>;
      static_assert(makes,
                    "aggregate: the function after the aggregate must take (const Key&, const Window&, Result) and "
                    "return a record");
      using Out = ResultOf<makes, const Make, const K&, const Window&, Result>;
      if constexpr (makes) return add<Out>("aggregate", name, options, aggregate_operator<Out>(aggregate, make));
      else return nothing<Out>();
    } else {
      return nothing<Nothing>();
    }
  }

  /// Combines the records of a window into one; yields that.
  template <class F>
  auto reduce(const std::string& name, F combine, StepOptions options = {}) const {
    constexpr bool valid = Combine<F, T>;
    static_assert(valid, "reduce: the function must take two records by const reference and return one");
    if constexpr (valid) return aggregate(name, Reduction<T, F>{combine}, MakeBareResult{}, options);
    else return nothing<T>();
  }

  /// A function that sees the window whole: function(window, out), where window has key, window, elements, watermark, now,
  /// window_state and key_state (see window_function.hpp), and out(record) yields a record. Windows then keep their records:
  /// prefer an aggregate where it will do.
  template <class Yield, class WindowState = Nothing, class KeyState = Nothing, class F>
  WindowStream<RecordOr<Yield>, T> process(const std::string& name, F function, StepOptions options = {}) const {
    using Out = RecordOr<Yield>;
    constexpr bool valid = WindowFunction<F, K, T, WindowState, KeyState, Out>;
    static_assert(valid,
                  "process: the function must take (auto& window, auto&& out); specify the output type as "
                  "process<Out>, or process<Out, WindowState, KeyState>");
    if constexpr (valid) {
      using Apply = ApplyFunction<T, K, F, WindowState, KeyState, Out>;
      return add<Out>("process", name, options, elements_operator<Out, WindowState>(Apply{function}));
    } else {
      return nothing<Out>();
    }
  }
  /// A struct that does so, with side outputs, and told when a window goes.
  template <class F>
  auto process(const std::string& name, F function, StepOptions options = {}) const {
    if constexpr (requires { typename F::Out; }) {
      constexpr bool emits = RequireOut<F>::value;
      constexpr bool valid = !emits || WindowStruct<F, K, T>;
      static_assert(valid, "process: in windows the struct must have process(auto& window, auto& out)");
      constexpr bool clear = !emits || ClearIsSound<F, K, T>;
      static_assert(clear, "process: in windows clear must take (auto& window)");
      if constexpr (emits && valid && clear) {
        using Apply = ApplyStruct<T, K, F>;
        auto prototype = std::make_shared<FunctionPrototype<F>>(std::move(function), 2);
        const auto make = elements_operator<typename F::Out, typename Apply::WindowState>(Apply(prototype));
        return WindowProcessed<F, T>(add<typename F::Out>("process", name, options, make), prototype);
      } else {
        return without_process<F>(stream_);
      }
    } else {
      static_assert(!sizeof(F), "process: specify the output type, as in process<Report>(\"name\", ...)");
      return nothing<T>();
    }
  }

  auto count(const std::string& name, StepOptions options = {}) const { return aggregate(name, Count{}, {}, options); }
  template <class Member>
  auto sum(const std::string& name, Member member, StepOptions options = {}) const {
    return aggregate(name, weir::sum(member), {}, options);
  }
  template <class Member>
  auto mean(const std::string& name, Member member, StepOptions options = {}) const {
    return aggregate(name, weir::mean(member), {}, options);
  }
  template <class Member>
  auto min(const std::string& name, Member member, StepOptions options = {}) const {
    return aggregate(name, weir::min(member), {}, options);
  }
  template <class Member>
  auto max(const std::string& name, Member member, StepOptions options = {}) const {
    return aggregate(name, weir::max(member), {}, options);
  }
  /// The record with the least or greatest member; the first of several.
  template <class Member>
  auto min_by(const std::string& name, Member member, StepOptions options = {}) const {
    return aggregate(name, ExtremeBy<T, Member, std::less<>>{member}, MakeBareResult{}, options);
  }
  template <class Member>
  auto max_by(const std::string& name, Member member, StepOptions options = {}) const {
    return aggregate(name, ExtremeBy<T, Member, std::greater<>>{member}, MakeBareResult{}, options);
  }
  /// All records that share the greatest member, each as the value of a result.
  template <class Member>
  auto highest(const std::string& name, Member member, StepOptions options = {}) const {
    using Out = WindowResult<K, T>;
    const auto windows = aggregate(name, Highest<T, Member>{member}, {}, options);
    WindowStream<Out, T> records(windows.template flat_map<Out>([](const auto& window, auto&& out) {
      for (const T& record : window.value) out({window.key, window.start, window.end, record});
    }));
    records.late = windows.late;
    return records;
  }

  // Without the name, which is refused.
  template <detail::NoName F> auto reduce(F combine) const { return reduce(detail::missing_name<F>(), combine); }
  template <detail::NoName M> auto sum(M member) const { return sum(detail::missing_name<M>(), member); }
  template <detail::NoName M> auto min(M member) const { return min(detail::missing_name<M>(), member); }
  template <detail::NoName M> auto max(M member) const { return max(detail::missing_name<M>(), member); }
  template <detail::NoName M> auto mean(M member) const { return mean(detail::missing_name<M>(), member); }
  template <detail::NoName M> auto min_by(M member) const { return min_by(detail::missing_name<M>(), member); }
  template <detail::NoName M> auto max_by(M member) const { return max_by(detail::missing_name<M>(), member); }
  template <detail::NoName M>
  auto highest(M member) const {
    return highest(detail::missing_name<M>(), member);
  }
  template <detail::NoName A> auto aggregate(A aggregate) const { return this->aggregate(detail::missing_name<A>(), aggregate); }
  template <class Self = Windowed> auto count() const { return static_cast<const Self&>(*this).count(detail::missing_name<Self>()); }
  template <class Out, detail::NoName F> auto process(F function) const { return process<Out>(detail::missing_name<F>(), function); }

 private:
  static constexpr bool kPlain = std::is_same_v<Trigger, AtEnd> && std::is_same_v<Evict, NoEvictor>;
  template <class Kind>
  static constexpr bool kPlainly = kPlain && std::is_same_v<Assigner, Kind>;

  template <class Out, class A, class Make>
  OperatorFactory aggregate_operator(const A& aggregate, const Make& make) const {
    if constexpr (kPlainly<TumblingWindows<WindowTime::Event>>) {
      return sliced_operator<Out>(aggregate, make, [](auto... with) { return tumbling_slices<K>(with...); });
    } else if constexpr (kPlainly<SlidingWindows<WindowTime::Event>>) {
      return sliced_operator<Out>(aggregate, make, [](auto... with) { return sliding_slices<K>(with...); });
    } else if constexpr (kPlainly<SessionWindows<WindowTime::Event, Duration>> && UsualSessions<K, A, Make>) {
      return [key_of = key_of_, aggregate, gap = assigner_.gap, lateness = lateness()] {
        using Summands = SummandsOf<T, KeyOf, A>;
        return summed_sessions(make_as<typename Summands::Reader, Summands>(key_of, aggregate), gap, lateness);
      };
    } else if constexpr (std::is_same_v<Evict, NoEvictor>) {
      return general_operator<Out>(AggregateBody<T, K, A, Make, Out>(aggregate, make));
    } else {
      return elements_operator<Out, Nothing>(ApplyAggregate<T, K, A, Make, Out>{aggregate, make});
    }
  }

  template <class Out, class A, class Make, class Slices>
  OperatorFactory sliced_operator(const A& aggregate, const Make& make, Slices slices) const {
    return [key_of = key_of_, aggregate, make, slices, grid = assigner_.grid, lateness = lateness()] {
      auto windows = slices(merging_of(aggregate), grid, lateness);
      auto results = sliced_results<Out>(aggregate, make);
      const Duration horizon(detail::saturating_add(grid.size().count(), lateness.count()));
      return make_as<Operator, SlicedAggregate<T, KeyOf, A>>(key_of, aggregate, std::move(windows), std::move(results), horizon);
    };
  }

  template <class Out, class A, class Make>
  static auto sliced_results([[maybe_unused]] const A& aggregate, [[maybe_unused]] const Make& make) {
    using Accumulator = typename A::Accumulator;
    if constexpr (UsualWindows<K, A, Make>) return summed_results<K, Accumulator>();
    else return make_as<SlicedResults<K, Accumulator>, MadeResults<K, A, Make, Out>>(aggregate, make);
  }

  template <class Out, class WindowState, class Apply>
  OperatorFactory elements_operator(Apply apply) const {
    return general_operator<Out>(ElementsBody<T, K, Evict, Apply, WindowState, Out>(evictor_, std::move(apply)));
  }

  template <class Out, class Body>
  OperatorFactory general_operator(Body body) const {
    return [key_of = key_of_, assigner = assigner_, trigger = trigger_, body, lateness = lateness()] {
      return make_as<Operator, WindowOperator<T, KeyOf, Assigner, Trigger, Body, Out>>(key_of, assigner, trigger, body, lateness);
    };
  }

  Duration lateness() const { return options_.allowed_lateness; }

  template <class Out>
  WindowStream<Out, T> add(const char* verb, const std::string& name, const StepOptions& options, OperatorFactory make) const {
    detail::require_sound(verb, name, assigner_);
    const detail::WindowStep step{.verb = verb,
                                  .name = name,
                                  .options = options,
                                  .input = record_type<T>(),
                                  .keyed = !std::is_same_v<KeyOf, NoKey>,
                                  .by_event_time = kEventWindows<Assigner>,
                                  .by_clock = Assigner::kTime == WindowTime::Processing};
    return WindowStream<Out, T>(Stream<Out>(stream_.graph(), detail::add_windows(stream_, step, std::move(make)), 0));
  }

  /// After a failed check: something that compiles.
  template <class Out>
  WindowStream<Out, T> nothing() const {
    return WindowStream<Out, T>(Stream<Out>(stream_.graph(), stream_.node(), stream_.port()));
  }

  Stream<T> stream_;
  KeyOf key_of_;
  Assigner assigner_;
  Trigger trigger_;
  Evict evictor_;
  WindowOptions options_;
};

namespace detail {

/// Throws Failure when the lateness is negative.
WindowOptions checked(WindowOptions options);

template <class Assigner>
auto default_trigger(const Assigner& assigner) {
  if constexpr (requires { assigner.default_trigger; }) return assigner.default_trigger;
  else return typename Assigner::DefaultTrigger{};
}

template <class Assigner>
auto default_evictor(const Assigner& assigner) {
  if constexpr (std::is_same_v<Assigner, SlidingCountWindow>) return KeepLast{static_cast<std::size_t>(assigner.size)};
  else return NoEvictor{};
}

template <class T, class KeyOf, class Assigner>
auto make_windowed(const Stream<T>& stream, const KeyOf& key_of, const Assigner& assigner, WindowOptions options) {
  constexpr bool valid = WindowAssigner<Assigner>;
  static_assert(valid, "window: give tumbling(5min), sliding(1h, 1min), session(10min), count_window(100) or global_window()");
  if constexpr (valid) {
    using Trigger = decltype(default_trigger(assigner));
    using Evict = decltype(default_evictor(assigner));
    return Windowed<T, KeyOf, Assigner, Trigger, Evict>(stream, key_of, assigner, default_trigger(assigner),
                                                        default_evictor(assigner), checked(options));
  } else {
    const auto any = tumbling(Duration(1));
    return Windowed<T, KeyOf, decltype(tumbling(Duration(1))), AtEnd, NoEvictor>(stream, key_of, any, {}, {}, options);
  }
}

}  // namespace detail

template <class T, class KeyOf>
template <class Assigner>
auto KeyedStream<T, KeyOf>::window(Assigner assigner, WindowOptions options) const {
  return detail::make_windowed(stream_, key_of_, assigner, options);
}
template <class T, class KeyOf>
template <class Assigner>
auto KeyedStream<T, KeyOf>::window(Assigner assigner) const {
  return detail::make_windowed(stream_, key_of_, assigner, {});
}

template <class T>
template <class Assigner>
auto Stream<T>::window_all(Assigner assigner, WindowOptions options) const {
  return detail::make_windowed(global(), NoKey{}, assigner, options);
}
template <class T>
template <class Assigner>
auto Stream<T>::window_all(Assigner assigner) const {
  return detail::make_windowed(global(), NoKey{}, assigner, {});
}

}  // namespace weir
