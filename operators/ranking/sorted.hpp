// Puts the records of each key in order of event time, for functions that go by what came before:
//
//   events.key_by(&Event::scooter).sorted("in order").process("trips", Trips{})
//
// Records come from several files, tasks and streams, and in the order in which these were read. Here each waits in state until the
// watermark has reached it; so the stream is behind by as much as records may be out of order. Records of one time keep the order in which
// they came. One that is late when it comes goes to `late`.
//
// A function that reads the sorted stream directly gets its event-time timers between the records: before a record, those of its key that
// are set for an earlier time.
#pragma once

#include <vector>

#include <weir/operators/emitter.hpp>
#include <weir/operators/firing_progress.hpp>
#include <weir/operators/keyed_stream.hpp>
#include <weir/operators/named_step.hpp>
#include <weir/operators/timer_service.hpp>
#include <weir/operators/typed_operator.hpp>
#include <weir/state/state_table.hpp>

namespace weir {

template <class T, class KeyOf>
class SortByTime final : public ContextOperator {
 public:
  using K = KeyOfResult<T, KeyOf>;

  explicit SortByTime(KeyOf key_of) : key_of_(std::move(key_of)) {}

  bool opens_ahead() const override { return true; }
  std::optional<Duration> lateness_horizon() const override { return Duration(0); }
  void open(OperatorContext& context) override {
    ContextOperator::open(context);
    results_.open(context);
    late_.open_late(context);
    times_.open(context.state(), "times");
    records_ = &context.state().large_table<Scoped<K, std::int64_t>, std::vector<T>>("records");
    progress_.open(context);
  }
  void catch_up() override { progress_.read(); }

  void process(BatchPtr batch, std::uint32_t) override {
    auto& in = batch_of<T>(*batch);
    for (std::size_t i = 0; i < in.records.size(); ++i) {
      const EventTime time = in.times[i];
      if (time == EventTime::min()) throw Failure("sorted: a record has no event time; call .event_time(...) first");
      const bool overtaken = time <= progress_.last_forgotten() && progress_.has_forgotten(time, std::invoke(key_of_, in.records[i]));
      if (time <= context().watermark() || overtaken) {
        late_.emit(in.records.take(i), time);
        continue;
      }
      const K& key = std::invoke(key_of_, in.records[i]);
      times_.set(key, hash_of(key), time.ms);
      records_->edit({key, time.ms}).push_back(in.records.take(i));
    }
    late_.flush();
  }

  Progress on_watermark(EventTime time) override {
    Progress progress = Progress::More;
    for (std::size_t taken = 0; progress == Progress::More && taken < kTimesPerStep; ++taken) {
      if (!emit_next(time)) progress = Progress::Done;
      else if (context().output_full()) break;
    }
    results_.flush();
    return progress;
  }

  /// The end of input lets records go that no watermark has reached, and the job may be continued.
  void before_snapshot(CheckpointId) override { progress_.save(last_emitted_, 0, last_emitted_ - Duration(1)); }

 private:
  static constexpr std::size_t kTimesPerStep = 256;  // so that a snapshot in progress and new input get their turn

  /// Emits the first records at or before `time`, of one key and time. False when there are none.
  bool emit_next(EventTime time) {
    const auto due = times_.take(time.ms);
    if (!due) return false;
    const Scoped<K, std::int64_t> at{due->key, due->ms};
    for (const T& record : *records_->find(at)) results_.emit(record, EventTime{due->ms});
    records_->erase(at);
    last_emitted_ = std::max(last_emitted_, EventTime{due->ms});
    return true;
  }

  KeyOf key_of_;
  Emitter<T> results_{0};
  Emitter<T> late_{1};
  TimerQueue<K> times_;  // of a key's records
  StateTable<Scoped<K, std::int64_t>, std::vector<T>>* records_ = nullptr;
  FiringProgress progress_;
  EventTime last_emitted_ = EventTime::min();
};

/// What sorted() returns: the same keys' records in order, and those that came too late for that.
template <class T, class KeyOf>
struct SortedStream : KeyedStream<T, KeyOf> {
  SortedStream(const Stream<T>& sorted, const KeyOf& key_of)
      : KeyedStream<T, KeyOf>(sorted.key_by(key_of).stream(), key_of, KeyOrder::EventTime), late(sorted.graph(), sorted.node(), 1) {}
  Stream<T> late;
};

template <class T, class KeyOf>
auto KeyedStream<T, KeyOf>::sorted(const std::string& name, StepOptions options) const {
  require_event_time(stream_, "sorted '" + name + "'");
  const auto sorted = stream_.template step<T>("sorted", named("sorted", name, options),
                                               [key_of = key_of_] { return std::make_unique<SortByTime<T, KeyOf>>(key_of); });
  return SortedStream<T, KeyOf>(sorted, key_of_);
}

}  // namespace weir
