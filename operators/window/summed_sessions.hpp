// Event-time session windows with a fixed gap, for a count, sum or mean. A record's contribution to such an accumulator does not depend on
// its current value. A typed reader therefore converts each record to a key and a summand, and the operator itself is independent of the
// record type and can be precompiled (usual_windows.hpp). State and results are the same as WindowOperator's.
//
// Port 0: results; port 1: records that are too late. Resources. One thread.
#pragma once

#include <array>
#include <memory>
#include <span>

#include <weir/operators/sliced_windows.hpp>
#include <weir/operators/window_operator.hpp>

namespace weir {

/// The aggregate of summands, which are accumulators themselves: a number, or a MeanAccumulator.
template <class V>
struct SummandAggregate : Adding<V> {
  using Result = std::conditional_t<std::is_arithmetic_v<V>, V, double>;
  void add(V& sum, const V& summand) const { sum += summand; }
  Result result(const V& sum) const {
    if constexpr (std::is_arithmetic_v<V>) return sum;
    else return sum.count == 0 ? detail::missing<double>() : sum.sum / static_cast<double>(sum.count);
  }
};

template <class K, class V>
class SummandReader {
 public:
  struct Summand {
    const K* key;
    V value;
  };

  virtual ~SummandReader() = default;
  virtual void open(OperatorContext& context) = 0;
  /// Fills `summands` (at most kLookups) from the records starting at `first`. The keys are valid until the next call.
  virtual void read(AnyBatch& batch, std::size_t first, std::span<Summand> summands) = 0;
  /// Moves a record to port 1, which invalidates its key.
  virtual void emit_late(AnyBatch& batch, std::size_t record) = 0;
  virtual void flush() = 0;
};

template <class T, class KeyOf, class A>
class SummandsOf final : public SummandReader<KeyOfResult<T, KeyOf>, typename A::Accumulator> {
 public:
  using K = KeyOfResult<T, KeyOf>;
  using Reader = SummandReader<K, typename A::Accumulator>;

  SummandsOf(KeyOf key_of, A aggregate) : key_of_(std::move(key_of)), aggregate_(std::move(aggregate)) {}

  void open(OperatorContext& context) override { late_.open_late(context); }
  void read(AnyBatch& batch, std::size_t first, std::span<typename Reader::Summand> summands) override {
    const Records<T>& records = batch_of<T>(batch).records;
    for (std::size_t i = 0; i < summands.size(); ++i) {
      const T& record = records[first + i];
      if constexpr (kKeyIsField) summands[i].key = &(record.*key_of_);
      else summands[i].key = &(keys_[i] = std::invoke(key_of_, record));
      summands[i].value = aggregate_.create();
      aggregate_.add(summands[i].value, record);
    }
  }
  void emit_late(AnyBatch& batch, std::size_t record) override {
    late_.emit(static_cast<Batch<T>&>(batch).records.take(record), batch.times[record]);
  }
  void flush() override { late_.flush(); }

 private:
  static constexpr bool kKeyIsField = std::is_member_object_pointer_v<KeyOf>;

  KeyOf key_of_;
  A aggregate_;
  std::array<K, kKeyIsField ? 0 : kLookups> keys_{};
  Emitter<T> late_{1};
};

template <class K, class V, class Out = WindowResult<K, typename SummandAggregate<V>::Result>>
class SummedSessions final : public WindowCore<K, SessionWindows<WindowTime::Event, Duration>, AtEnd,
                                               AggregateBody<V, K, SummandAggregate<V>, MakeWindowResult, Out>, Out> {
 public:
  using Core = typename SummedSessions::WindowCore;
  using Reader = SummandReader<K, V>;

  SummedSessions(std::unique_ptr<Reader> reader, Duration gap, Duration lateness)
      : Core({gap}, {}, {{}, {}}, lateness), reader_(std::move(reader)) {}

  void open(OperatorContext& context) override {
    Core::open(context);
    reader_->open(context);
  }

  void process(BatchPtr batch, std::uint32_t) override {
    std::array<typename Reader::Summand, kLookups> summands;
    for (std::size_t first = 0, size = batch->size(); first < size; first += kLookups) {
      const std::size_t count = std::min(kLookups, size - first);
      reader_->read(*batch, first, {summands.data(), count});
      if (this->is_on_disk()) {
        for (std::size_t i = 0; i < count; ++i) this->want(*summands[i].key, summands[i].value, batch->times[first + i]);
        this->fetch_wanted();
      }
      for (std::size_t i = 0; i < count; ++i) {
        if (!add(*summands[i].key, summands[i].value, batch->times[first + i])) reader_->emit_late(*batch, first + i);
      }
    }
    this->flush();
    reader_->flush();
  }

 private:
  /// Returns false if the record is too late.
  bool add(const K& key, const V& summand, EventTime time) {
    return this->offer(key, summand, time, [&](auto& contents, const Window& id) { this->body_.add(key, id, contents, summand, time); });
  }

  std::unique_ptr<Reader> reader_;
};

template <class K, class V>
std::unique_ptr<Operator> summed_sessions(std::unique_ptr<SummandReader<K, V>> reader, Duration gap, Duration lateness) {
  return std::make_unique<SummedSessions<K, V>>(std::move(reader), gap, lateness);
}

}  // namespace weir
