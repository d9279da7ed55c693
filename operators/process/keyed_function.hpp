// What operators that run a user's function per key share: its state, timers and outputs, and when they are told of time.
// process.hpp, connect.hpp and broadcast.hpp add where records come from.
#pragma once

#include <optional>

#include <weir/operators/function_shape.hpp>
#include <weir/operators/key_lookups.hpp>
#include <weir/operators/keyed_stream.hpp>
#include <weir/operators/typed_operator.hpp>
#include <weir/state/keyed_state.hpp>

namespace weir {

/// Looked at for expiry per record: at this rate a table is looked through in a fraction of the time in which it was filled.
constexpr std::size_t kExpiryPerRecord = 4;
/// Looked at with every checkpoint, so that a quiet stream gets rid of what expired too.
constexpr std::size_t kExpiryPerSnapshot = 65536;

template <class K, class F>
class KeyedFunction : public ContextOperator {
 public:
  using Out = typename F::Out;

  explicit KeyedFunction(std::shared_ptr<const FunctionPrototype<F>> prototype, KeyOrder order = KeyOrder::Arrival)
      : prototype_(std::move(prototype)), function_(prototype_->function()), order_(order) {}

  void open(OperatorContext& context) override {
    ContextOperator::open(context);
    context_of_function_.open(context);
    prototype_->connect(function_, context_of_function_.sides());
    state_.emplace(context.state(), [&context] { return context.now(); });
    open_function(function_, *state_);
    state_->opened(Codec<K>::schema());
    if constexpr (HasTimer<F, K>) {
      if (order_ == KeyOrder::EventTime) timers_.index_by_key();
      timers_.open(context);
      context_of_function_.use(&timers_);
    }
  }

  bool opens_ahead() const override { return true; }
  bool opens_dry() const final { return true; }
  void catch_up() override {
    if constexpr (HasTimer<F, K>) timers_.catch_up();
  }

  Progress on_watermark(EventTime time) override { return fire(TimeDomain::Event, time.ms); }

  Progress on_processing_time(ProcessingTime now) override {
    return ended_ ? Progress::Done : fire(TimeDomain::Processing, now.ms);
  }

  Progress finish() override {
    ended_ = true;
    // Otherwise the job was stopped, and the timers belong to whoever goes on from here.
    if constexpr (HasTimer<F, K>) {
      if (context().watermark() == EventTime::max()) return timers_.drop_some_processing_timers();
    }
    return Progress::Done;
  }

  void show_figures() override {
    if constexpr (HasTimer<F, K>) {
      if (timers_.has_event_timers() && context().metrics() != nullptr) context().metrics()->show_need_of_watermark();
    }
  }
  void before_snapshot(CheckpointId) override { state_->expire_some(kExpiryPerSnapshot); }

 protected:
  /// Binds the function's handles.
  virtual void open_function(F& function, KeyedState& state) {
    if constexpr (requires { function.open(state); }) function.open(state);
  }

  F& function() { return function_; }

  /// Calls call(record, context) for the records of a batch, each with the function's context for its key.
  template <class T, class KeyOf, class Call>
  void each(const Batch<T>& in, const KeyOf& key_of, Call&& call) {
    for_each_key(*state_, in.records, key_of, lookups_, [&](std::size_t i, const K& key, const Lookup& lookup) {
      if constexpr (HasTimer<F, K>) {
        if (order_ == KeyOrder::EventTime) [[unlikely]]
          fire_before(in.times[i], key, lookup.hash);
      }
      call(in.records[i], enter(key, lookup, in.times[i]));
    });
  }
  KeyedContext<K, Out>& enter(const K& key, const Lookup& lookup, EventTime time) {
    state_->enter(key, lookup);
    context_of_function_.at(key, lookup.hash, time);
    return context_of_function_;
  }
  ProcessContext<Out>& without_key(EventTime time) {
    state_->leave();
    static_cast<ProcessContext<Out>&>(context_of_function_).at(time);
    return context_of_function_;
  }
  /// After a batch.
  void done(std::size_t records) {
    state_->expire_some(records * kExpiryPerRecord);
    context_of_function_.flush();
  }

 private:
  /// No earlier record of the key will come, so its time has reached `time` whatever the watermark says.
  [[gnu::noinline]] void fire_before(EventTime time, const K& key, std::uint64_t hash) {
    if constexpr (HasTimer<F, K>) {
      while (const auto due = timers_.take_before(key, hash, time)) {
        function_.on_timer(Timer{TimeDomain::Event, *due}, enter(key, Lookup{hash}, EventTime{*due}));
      }
    }
  }

  Progress fire(TimeDomain domain, std::int64_t ms) {
    if constexpr (HasTimer<F, K>) {
      const auto prepare = [this](std::vector<Lookup>& lookups) { state_->locate(lookups); };
      const Progress progress = timers_.fire(domain, ms, prepare, [&](const Timer& timer, const K& key, std::uint64_t hash) {
        state_->fetch(hash);
        function_.on_timer(timer, enter(key, Lookup{hash}, domain == TimeDomain::Event ? EventTime{timer.ms} : EventTime::min()));
      });
      context_of_function_.flush();
      return progress;
    } else {
      return Progress::Done;
    }
  }

  std::shared_ptr<const FunctionPrototype<F>> prototype_;  // shared by the pipeline's streams and the operator's tasks
  F function_;
  KeyOrder order_;
  std::optional<KeyedState> state_;
  TimerService<K> timers_;
  KeyedContext<K, Out> context_of_function_;
  std::vector<Lookup> lookups_;
  bool ended_ = false;
};

}  // namespace weir
