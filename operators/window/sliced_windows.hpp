// What tumbling and sliding windows are to the operator that knows their records (sliced_aggregate.hpp): a place that finds
// accumulators for keys and times, and tells what they came to when a window is over. It goes through a batch at a time and knows keys
// and accumulators only, so that the library has it compiled for the usual ones, and a program need not compile it again.
//
// There are two kinds in memory, TumblingAggregate and SlidingAggregate, and PagedSlices for both on disk. Resources. One thread.
#pragma once

#include <cstddef>
#include <memory>
#include <span>

#include <weir/dataflow/operator.hpp>
#include <weir/operators/window.hpp>

namespace weir {

/// How many records are looked up before they are added: what that reads is still in the first-level cache then.
constexpr std::size_t kLookups = 128;

/// Keys at equal distances: a member of records side by side, or an array.
template <class K>
class KeyRow {
 public:
  KeyRow(const K* first, std::size_t distance_bytes) : first_(reinterpret_cast<const std::byte*>(first)), distance_(distance_bytes) {}
  const K& operator[](std::size_t i) const { return *reinterpret_cast<const K*>(first_ + i * distance_); }

 private:
  const std::byte* first_;
  std::size_t distance_;
};

template <class K, class Accumulator>
class SlicedWindows {
 public:
  /// A key, and what its records in a window came to.
  struct Total {
    const K* key;
    const Accumulator* accumulator;
  };
  class Receiver {
   public:
    virtual ~Receiver() = default;
    virtual void take(std::span<const Total> totals, const Window& window) = 0;
  };

  virtual ~SlicedWindows() = default;
  /// The same windows for state that may go to disk, to be opened in the place of these. Null: there are none.
  virtual std::unique_ptr<SlicedWindows> for_disk() const { return nullptr; }
  virtual void open(OperatorContext& context, Receiver& receiver) = 0;
  /// See Operator.
  virtual void catch_up() = 0;

  /// Finds where records with these keys and times are to be added, in order; at most kLookups of them. nullptr: see find_late().
  virtual void find(const KeyRow<K>& keys, std::span<const EventTime> times, Accumulator** found) = 0;
  /// The same for a record with a window that is over. nullptr: all of them are, and it is too late. When the record has been
  /// added, fire_late() yields again what it has changed.
  virtual Accumulator* find_late(const K& key, EventTime time) = 0;
  virtual void fire_late() = 0;

  virtual Progress on_watermark(EventTime watermark) = 0;
  virtual void before_snapshot() = 0;
};

}  // namespace weir
