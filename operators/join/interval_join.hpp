// Joins two keyed streams on nearness in event time: a left record at t and a right record at u of one key match when u lies
// in the interval [t + lower, t + upper]. Unlike windows, nothing is cut: every pair that is near enough matches, once.
//
//   auto clicked = impressions.key_by(&Impression::ad)
//       .interval_join("clicked", clicks.key_by(&Click::ad), {.lower = 0s, .upper = 10min}, JoinKind::Inner,
//                      [](const Impression& i, const Click& c) { return Clicked{i.ad, c.at}; });
//   clicked.late_left, clicked.late_right   // records at or before the watermark when they came, which are not joined
//
// A pair's result has the later of the two times. An outer join also yields a record without a partner, when the watermark
// says that none can come any more, at the end of the record's interval (but not before its own time), so that
// no result is late. Bounds are inclusive unless told otherwise.
//
// State: each record once, until the watermark has passed the last partner it could have; up to a quarter of the interval, and
// at least a tenth of a second, longer. Other bounds hold from the restore on, for the records that are still kept.
#pragma once

#include <algorithm>

#include <weir/operators/emitter.hpp>
#include <weir/operators/join_buffer.hpp>
#include <weir/operators/join_kind.hpp>
#include <weir/operators/keyed_stream.hpp>
#include <weir/operators/named_step.hpp>
#include <weir/operators/typed_operator.hpp>
#include <weir/state/key_comparison.hpp>

namespace weir {

enum class Bound : std::uint8_t { Inclusive, Exclusive };

/// How much later than the left record the right one may be.
struct Interval {
  Duration lower{0};
  Duration upper{0};
  Bound lower_bound = Bound::Inclusive;
  Bound upper_bound = Bound::Inclusive;
};

template <class A, class KeyOfA, class B, class KeyOfB, class F>
class IntervalJoin final : public ContextOperator {
 public:
  using K = KeyOfResult<A, KeyOfA>;
  using Out = JoinResult<F, A, B>;

  IntervalJoin(KeyOfA left_key, KeyOfB right_key, const Interval& interval, JoinKind kind, F join)
      : left_key_(std::move(left_key)),
        right_key_(std::move(right_key)),
        lower_(interval.lower + Duration(interval.lower_bound == Bound::Exclusive ? 1 : 0)),
        upper_(interval.upper - Duration(interval.upper_bound == Bound::Exclusive ? 1 : 0)),
        kind_(kind),
        join_(std::move(join)) {}

  void open(OperatorContext& context) override {
    ContextOperator::open(context);
    results_.open(context);
    late_left_.open_late(context);
    late_right_.open_late(context);
    const Duration span(detail::saturating_add(upper_.count(), -lower_.count()));
    left_.open(context, "left", upper_, span, keeps_left(kind_) ? Unmatched::Kept : Unmatched::Dropped);
    right_.open(context, "right", -lower_, span, keeps_right(kind_) ? Unmatched::Kept : Unmatched::Dropped);
    declare_interval(context, lower_, upper_);
  }

  bool opens_ahead() const override { return true; }
  std::optional<Duration> lateness_horizon() const override { return Duration(0); }
  void catch_up() override {
    left_.catch_up();
    right_.catch_up();
  }

  void process(BatchPtr batch, std::uint32_t input) override {
    if (input == 0) {
      auto& in = batch_of<A>(*batch);
      fetch(in.records, left_key_);
      for (std::size_t i = 0; i < in.records.size(); ++i) from_left(in.records, i, in.times[i]);
    } else {
      auto& in = batch_of<B>(*batch);
      fetch(in.records, right_key_);
      for (std::size_t i = 0; i < in.records.size(); ++i) from_right(in.records, i, in.times[i]);
    }
    flush();
  }

  void before_snapshot(CheckpointId) override {
    left_.before_snapshot();
    right_.before_snapshot();
  }

  Progress on_watermark(EventTime time) override {
    left_.reach(time);
    right_.reach(time);
    for (std::size_t told = 0; tell_next(); ++told) {
      if (told < kToldPerStep && !this->context().output_full()) continue;
      flush();
      return Progress::More;
    }
    flush();
    const bool done = left_.forget() == Progress::Done && right_.forget() == Progress::Done;
    if (!done) return Progress::More;
    left_.passed(time);
    right_.passed(time);
    return Progress::Done;
  }

 private:
  static constexpr std::size_t kToldPerStep = 256;  // so that a snapshot in progress gets its turn

  template <class T, class KeyOf>
  void fetch(const Records<T>& records, const KeyOf& key_of) {
    if (!left_.is_on_disk() && !right_.is_on_disk()) return;
    std::vector<Lookup> keys(records.size());
    for (std::size_t i = 0; i < keys.size(); ++i) keys[i].hash = hash_of<K>(std::invoke(key_of, records[i]));
    left_.fetch(keys);
    right_.fetch(keys);
  }

  bool late(EventTime time) {
    if (time == EventTime::min()) throw Failure("interval_join: a record has no event time; call .event_time(...) first");
    return time <= this->context().watermark();
  }

  void from_left(Records<A>& records, std::size_t i, EventTime time) {
    const A& record = records[i];
    if (late(time)) return late_left_.emit(record, time);
    const K& key = std::invoke(left_key_, record);
    if (joins_nothing(key)) return left_alone(record, time);
    const std::uint64_t hash = hash_of<K>(key);
    bool matched = false;
    right_.for_range(hash, key, time + lower_, time + upper_, [&](const B& partner, EventTime at) {
      matched = true;
      results_.emit(join_records(join_, &record, &partner), std::max(time, at));
    });
    if (time + upper_ > this->context().watermark()) left_.add(hash, {key, time, {records.take(i), matched}});
    else if (!matched) left_alone(record, time);
  }

  void from_right(Records<B>& records, std::size_t i, EventTime time) {
    const B& record = records[i];
    if (late(time)) return late_right_.emit(record, time);
    const K& key = std::invoke(right_key_, record);
    if (joins_nothing(key)) return right_alone(record, time);
    const std::uint64_t hash = hash_of<K>(key);
    bool matched = false;
    left_.for_range(hash, key, time - upper_, time - lower_, [&](const A& partner, EventTime at) {
      matched = true;
      results_.emit(join_records(join_, &partner, &record), std::max(time, at));
    });
    if (time - lower_ > this->context().watermark()) right_.add(hash, {key, time, {records.take(i), matched}});
    else if (!matched) right_alone(record, time);
  }

  /// Yields the next record that gets no partner any more, the left one first. False when there is none.
  bool tell_next() {
    const auto left = left_.next_alone();
    const auto right = right_.next_alone();
    if (left && (!right || *left <= *right)) left_.tell_alone([&](const A& record, EventTime at) { left_alone(record, at); });
    else if (right) right_.tell_alone([&](const B& record, EventTime at) { right_alone(record, at); });
    return left || right;
  }

  void left_alone(const A& record, EventTime time) {
    if (keeps_left(kind_)) results_.emit(join_records<F, A, B>(join_, &record, nullptr), left_.time_of_alone(time));
  }
  void right_alone(const B& record, EventTime time) {
    if (keeps_right(kind_)) results_.emit(join_records<F, A, B>(join_, nullptr, &record), right_.time_of_alone(time));
  }

  void flush() {
    results_.flush();
    late_left_.flush();
    late_right_.flush();
  }

  KeyOfA left_key_;
  KeyOfB right_key_;
  Duration lower_;
  Duration upper_;
  JoinKind kind_;
  F join_;
  JoinBuffer<K, A> left_;
  JoinBuffer<K, B> right_;
  Emitter<Out> results_;
  Emitter<A> late_left_{1};
  Emitter<B> late_right_{2};
};

/// What interval_join() returns: the results, and the records of either stream that came too late.
template <class Out, class A, class B>
struct IntervalJoined : Stream<Out> {
  explicit IntervalJoined(const Stream<Out>& results)
      : Stream<Out>(results), late_left(results.graph(), results.node(), 1), late_right(results.graph(), results.node(), 2) {}
  Stream<A> late_left;
  Stream<B> late_right;
};

template <class T, class KeyOf>
template <class U, class KeyOfU, class F>
auto KeyedStream<T, KeyOf>::interval_join(const std::string& name, const KeyedStream<U, KeyOfU>& other, const Interval& interval,
                                          JoinKind kind, F join, StepOptions options) const {
  constexpr bool same = std::is_same_v<KeyType, KeyOfResult<U, KeyOfU>>;
  static_assert(same, "interval_join: both streams must be keyed by the same type");
  constexpr bool valid = JoinFunction<F, T, U>;
  static_assert(valid, "interval_join: the function must take (const Left&, const Right&), for outer joins (const Left*, const Right*), "
                       "and return a Record");
  using Out = JoinResult<F, T, U>;
  if constexpr (same && valid) {
    using Made = IntervalJoin<T, KeyOf, U, KeyOfU, F>;
    check_join<F, T, U>("interval_join", kind);
    require_event_time(stream_, "interval_join '" + name + "'");
    require_event_time(other.stream(), "interval_join '" + name + "'");
    if (interval.lower > interval.upper) throw Failure("interval_join '" + name + "': the lower bound exceeds the upper bound; swap them");
    const auto results = stream_.template step<Out>(
        "interval_join", named("interval_join", name, options), [left = key_of_, right = other.key_of(), interval, kind, join] {
          return std::make_unique<Made>(left, right, interval, kind, join);
        });
    other.stream().feed(results.node(), 1);
    return IntervalJoined<Out, T, U>(results);
  } else {
    return IntervalJoined<Out, T, U>(Stream<Out>(stream_.graph(), stream_.node(), stream_.port()));
  }
}

}  // namespace weir
