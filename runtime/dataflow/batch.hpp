// Records travel in batches: one virtual call, one message and one credit for many records. A batch is a
// typed vector and the records' event times; the engine moves it without knowing the type, through the
// RecordType that every batch can name. Batches are moved from operator to operator, never shared; where a stream has several
// consumers, their batches share the records (records.hpp).
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include <weir/dataflow/records.hpp>
#include <weir/record/codec.hpp>
#include <weir/record/keep_texts.hpp>

namespace weir {

class AnyBatch;
using BatchPtr = std::unique_ptr<AnyBatch>;

/// Where in the outside world the first record of a batch came from: for messages and for per-split
/// watermarks. `position` is what the source counts by: a line, an offset, an event number.
struct Origin {
  std::shared_ptr<const std::string> split;  // owned by all batches of the split
  std::int64_t position = 0;
  std::int64_t read_ns = 0;  // when it was read, by this process's steady clock; 0: unknown. For latency, and never stored
  /// Set if the batch has records that are late in their own split: that split's watermark just before them. The batch's other
  /// records are all later than this. See task/late_records.hpp.
  EventTime watermark = EventTime::min();
  /// Set if all records come from one split. Modulo the parallelism, it is the task that reads the split. See graph/split_order.hpp.
  std::optional<std::uint64_t> split_number = {};
};

/// "flights.csv:1042", or "unknown position".
std::string to_text(const Origin& origin);

/// What the engine can do with records of a type without knowing it. A C++ type has one static object; dynamically typed rows
/// have one that their operators and batches own.
class RecordType {
 public:
  virtual Schema schema() const = 0;
  virtual BatchPtr make() const = 0;
  /// Another batch of the same records.
  virtual BatchPtr copy(AnyBatch& batch) const = 0;
  /// Moves, or copies, all records of `from` behind those of `to`.
  virtual void append(AnyBatch& from, AnyBatch& to) const = 0;
  /// Moves, or copies, record i of `from` behind those of to[targets[i]], making batches where there are none. Where these are empty
  /// and records are not small, they share those of `from` without moving any.
  virtual void scatter(AnyBatch& from, const std::vector<std::uint32_t>& targets, std::vector<BatchPtr>& to) const = 0;
  /// Appends records and times to the columns of a (time, record, origin) tuple; the origin is in the first row only.
  virtual void encode(const AnyBatch& batch, Columns& block) const = 0;
  /// Reads `rows` such tuples.
  virtual BatchPtr decode(Cursors& in, std::uint32_t rows) const = 0;

  const std::size_t columns;  // of that tuple
  const bool picked;          // see Records

 protected:
  constexpr RecordType(std::size_t column_count, bool is_picked) : columns(column_count), picked(is_picked) {}
  ~RecordType() = default;
};

/// The records of a batch in order, in batches of the same origin with up to `most` records each.
std::vector<BatchPtr> in_parts(BatchPtr batch, std::size_t most);
/// The same with `first` records in the first batch, and in each other as many as in all before it. For taking a few records off a batch
/// again and again, without moving all the others each time.
std::vector<BatchPtr> in_growing_parts(BatchPtr batch, std::size_t first);

class AnyBatch {
 public:
  virtual ~AnyBatch() = default;
  virtual std::size_t size() const = 0;
  virtual const RecordType& type() const = 0;
  /// Keeps the records alive beyond the batch, where it matters which thread frees them; otherwise null. See spent_records.hpp.
  virtual std::shared_ptr<const void> hold() { return nullptr; }

  std::vector<EventTime> times;  // one per record; EventTime::min() until event time is assigned
  Origin origin;
};

template <class T>
const RecordType& record_type();

template <class T>
class Batch final : public AnyBatch {
 public:
  Records<T> records;

  std::size_t size() const override { return records.size(); }
  const RecordType& type() const override { return record_type<T>(); }
  std::shared_ptr<const void> hold() override {
    if constexpr (std::is_trivially_destructible_v<T> || has_texts<T>()) return nullptr;
    else return records.hold();
  }

  void push(const T& record, EventTime time) { push(T(record), time); }
  [[gnu::always_inline]] void push(T&& record, EventTime time) {
    records.push_back(std::move(record));
    times.push_back(time);
  }
  void reserve(std::size_t count) {
    records.reserve(count);
    times.reserve(count);
  }
};

namespace detail {

// What operations on batches do whatever the records are.
//   StoredOrigin := (split ["\0watermark " milliseconds], position)
using StoredOrigin = std::optional<std::pair<std::string, std::int64_t>>;

void append_times(const AnyBatch& from, AnyBatch& to);
/// Makes the batches that are missing, and room for the times. Returns how many records each gets.
std::vector<std::uint32_t> prepare_parts(const AnyBatch& from, const std::vector<std::uint32_t>& targets, std::vector<BatchPtr>& to);
void deal_times(const AnyBatch& from, const std::vector<std::uint32_t>& targets, std::vector<BatchPtr>& to);
/// The columns beside the records: event times at 0, the origin from `origin` on.
void write_rest(const AnyBatch& batch, Columns& block, std::size_t origin);
void read_times(Cursors& in, std::uint32_t rows, AnyBatch& batch);
void read_origin(Cursors& in, std::uint32_t rows, std::size_t origin, AnyBatch& batch);

constexpr std::uint32_t kTrustedRows = 1024;  // for which room is made before there is one of them

}  // namespace detail

/// The batch as what it is. The graph's edges are typed, so a mismatch is a Bug of the planner.
template <class T>
Batch<T>& batch_of(AnyBatch& batch) {
  WEIR_CHECK(&batch.type() == &record_type<T>() || dynamic_cast<Batch<T>*>(&batch) != nullptr,
             "a batch has another record type than its edge");
  return static_cast<Batch<T>&>(batch);
}

namespace detail {

template <class T>
class BatchOperations final : public RecordType {
 public:
  using Row = std::tuple<EventTime, T, StoredOrigin>;

  constexpr BatchOperations() : RecordType(Codec<Row>::columns, Records<T>::kPicked) {}

  Schema schema() const override { return Codec<Row>::schema(); }
  BatchPtr make() const override { return std::make_unique<Batch<T>>(); }
  BatchPtr copy(AnyBatch& batch) const override {
    auto& source = static_cast<Batch<T>&>(batch);
    auto made = std::make_unique<Batch<T>>();
    made->records = source.records.share();
    made->times = source.times;
    made->origin = source.origin;
    return made;
  }

  void append(AnyBatch& from, AnyBatch& to) const override {
    auto& source = static_cast<Batch<T>&>(from);
    Records<T>& records = static_cast<Batch<T>&>(to).records;
    if (records.empty()) records = std::exchange(source.records, {});
    else if constexpr (Records<T>::kPicked) source.records.append_to(records.own());
    else records.own().insert(records.own().end(), source.records.begin(), source.records.end());
    append_times(from, to);
  }

  void scatter(AnyBatch& from, const std::vector<std::uint32_t>& targets, std::vector<BatchPtr>& to) const override {
    auto& source = static_cast<Batch<T>&>(from);
    const std::vector<std::uint32_t> counts = prepare_parts(from, targets, to);
    if constexpr (Records<T>::kPicked) {
      std::vector<Records<T>> dealt = source.records.deal(targets, counts);
      for (std::size_t part = 0; part < to.size(); ++part) {
        Records<T>& records = static_cast<Batch<T>&>(*to[part]).records;
        if (records.empty()) records = std::move(dealt[part]);
        else dealt[part].append_to(records.own());
      }
    } else {
      for (std::size_t part = 0; part < to.size(); ++part)
        static_cast<Batch<T>&>(*to[part]).records.reserve(to[part]->size() + counts[part]);
      for (std::size_t i = 0; i < targets.size(); ++i) static_cast<Batch<T>&>(*to[targets[i]]).records.push_back(source.records.take(i));
    }
    deal_times(from, targets, to);
  }

  void encode(const AnyBatch& batch, Columns& block) const override {
    const auto& source = static_cast<const Batch<T>&>(batch);
    const T* records = source.records.data();
    write_run<T>(block, 1, source.records.size(), [&](std::size_t i) -> const T& { return records[i]; });
    write_rest(batch, block, kOrigin);
  }

  BatchPtr decode(Cursors& in, std::uint32_t rows) const override {
    auto batch = std::make_unique<Batch<T>>();
    read_times(in, rows, *batch);
    std::vector<T>& records = batch->records.own();
    records.reserve(std::min(rows, kTrustedRows));
    for (std::size_t done = 0; done < rows;) {
      const std::size_t count = std::min<std::size_t>(rows - done, kTrustedRows);
      records.resize(done + count);
      read_run<T>(in, 1, count, [first = records.data() + done](std::size_t i) -> T& { return first[i]; });
      done += count;
    }
    read_origin(in, rows, kOrigin, *batch);
    return batch;
  }

 private:
  static constexpr std::size_t kOrigin = 1 + Codec<T>::columns;  // where its columns begin
};

}  // namespace detail

template <class T>
const RecordType& record_type() {
  static constexpr detail::BatchOperations<T> type;
  return type;
}

}  // namespace weir
