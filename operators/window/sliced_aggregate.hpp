// Tumbling and sliding event-time windows over an aggregate, as an operator: it adds records to the accumulators that its windows
// find (sliced_windows.hpp), and has records made of what they came to. The library holds the rest compiled for the usual keys and
// aggregates (usual_windows.hpp).
//
// Port 0: results; port 1: records too late for all their windows.
#pragma once

#include <array>
#include <memory>
#include <string>

#include <weir/operators/aggregate.hpp>
#include <weir/operators/emitter.hpp>
#include <weir/operators/keyed_stream.hpp>
#include <weir/operators/sliding_aggregate.hpp>
#include <weir/operators/tumbling_aggregate.hpp>
#include <weir/operators/typed_operator.hpp>

namespace weir {

/// Makes records of what windows came to, and emits them on port 0.
template <class K, class Accumulator>
class SlicedResults : public SlicedWindows<K, Accumulator>::Receiver {
 public:
  virtual void open(OperatorContext& context) = 0;
  virtual void flush() = 0;
};

/// A has the result of an accumulator, and `Make` turns (key, window, result) into Out.
template <class K, class A, class Make, class Out>
class MadeResults final : public SlicedResults<K, typename A::Accumulator> {
 public:
  using Total = typename SlicedWindows<K, typename A::Accumulator>::Total;

  MadeResults(A aggregate, Make make) : aggregate_(std::move(aggregate)), make_(std::move(make)) {}

  void open(OperatorContext& context) override { out_.open(context); }
  void flush() override { out_.flush(); }
  void take(std::span<const Total> totals, const Window& window) override {
    const auto* next = totals.data();
    out_.emit_some(totals.size(), window.last(), [&] {
      const auto& total = *next++;
      return make_(*total.key, window, aggregate_.result(*total.accumulator));
    });
  }

 private:
  A aggregate_;
  Make make_;
  Emitter<Out> out_;
};

template <class T, class KeyOf, class A>
class SlicedAggregate final : public ContextOperator {
 public:
  using K = KeyOfResult<T, KeyOf>;
  using Accumulator = typename A::Accumulator;
  using Windows = SlicedWindows<K, Accumulator>;
  using Results = SlicedResults<K, Accumulator>;

  SlicedAggregate(KeyOf key_of, A aggregate, std::unique_ptr<Windows> windows, std::unique_ptr<Results> results, Duration horizon)
      : key_of_(std::move(key_of)),
        aggregate_(std::move(aggregate)),
        results_(std::move(results)),
        windows_(std::move(windows)),
        horizon_(horizon) {}

  void open(OperatorContext& context) override {
    ContextOperator::open(context);
    if (auto paged = context.state().scope().disk != nullptr ? windows_->for_disk() : nullptr) windows_ = std::move(paged);
    windows_->open(context, *results_);
    results_->open(context);
    late_.open_late(context);
  }

  bool opens_ahead() const override { return true; }
  void catch_up() override { windows_->catch_up(); }
  std::optional<Duration> lateness_horizon() const override { return horizon_; }

  void process(BatchPtr batch, std::uint32_t) override {
    auto& in = batch_of<T>(*batch);
    const T* records = in.records.data();
    const EventTime* times = in.times.data();
    std::array<Accumulator*, kLookups> found;
    for (std::size_t left = in.records.size(), count; left > 0; left -= count, records += count, times += count) {
      count = std::min(kLookups, left);
      windows_->find(keys_of(records, count), {times, count}, found.data());
      for (std::size_t i = 0; i < count; ++i) {
        if (found[i]) [[likely]]
          aggregate_.add(*found[i], records[i]);
        else add_late(records[i], times[i]);
      }
    }
    results_->flush();
    late_.flush();
  }

  Progress on_watermark(EventTime watermark) override {
    const Progress progress = windows_->on_watermark(watermark);
    results_->flush();
    return progress;
  }

  void before_snapshot(CheckpointId) override { windows_->before_snapshot(); }

 private:
  static constexpr bool kKeyIsField = std::is_member_object_pointer_v<KeyOf>;

  KeyRow<K> keys_of(const T* records, std::size_t count) {
    if constexpr (kKeyIsField) {
      return {&(records->*key_of_), sizeof(T)};
    } else {
      for (std::size_t i = 0; i < count; ++i) keys_[i] = std::invoke(key_of_, records[i]);
      return {keys_.data(), sizeof(K)};
    }
  }

  void add_late(const T& record, EventTime time) {
    Accumulator* const found = windows_->find_late(std::invoke(key_of_, record), time);
    if (!found) return late_.emit(record, time);
    aggregate_.add(*found, record);
    windows_->fire_late();
  }

  KeyOf key_of_;
  A aggregate_;
  std::unique_ptr<Results> results_;
  std::unique_ptr<Windows> windows_;
  Duration horizon_;  // the size of a window and the allowed lateness
  std::array<K, kKeyIsField ? 0 : kLookups> keys_{};
  Emitter<T> late_{1};
};

}  // namespace weir
