// The hot path of sliced windows: finds the partial aggregates of (key, slice) that records are added to, one look-up
// each, with what they will touch fetched ahead so that cache misses overlap. No allocation per record, no work per
// window. What is new is told to the windows.
//
// State: table "slices", by chunk, key -> N neighbouring slices; a checkpoint writes the chunks of keys that changed.
// Table "grid" tells a restored run that the window is another one now. Belongs to one operator.
#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <span>
#include <type_traits>

#include <weir/operators/firing_progress.hpp>
#include <weir/operators/slice_chunk.hpp>
#include <weir/operators/sliced_windows.hpp>
#include <weir/operators/window_grid.hpp>
#include <weir/record/hash_each.hpp>
#include <weir/state/bucket_table.hpp>

namespace weir {

/// How many keys a firing takes before it lets the task look at other things.
constexpr std::size_t kFiringStep = 4096;
/// How often it asks whether downstream has room.
constexpr std::size_t kFiringCheck = 64;
/// How many keys ahead of its use a key's state is fetched: the index line first, the entry when that has arrived.
constexpr std::size_t kPrefetchIndex = 12;
constexpr std::size_t kPrefetchEntry = 6;

/// Throws Failure when the state is that of another grid.
void check_grid(OperatorContext& context, const WindowGrid& grid);

/// M begins and merges accumulators; Chunk is a SliceChunk or LinkedChunk of them.
template <class K, class M, class Chunk>
class SliceBuffer {
 public:
  using Accumulator = typename M::Accumulator;
  using Slice = WindowGrid::Slice;
  using Table = BucketTable<K, Chunk>;
  using Bucket = typename Table::Bucket;
  using Entry = typename Table::Entry;

  /// Where a record is to be added.
  struct Found {
    Entry& entry;
    Accumulator& accumulator;
    bool fresh;  // whether the entry had to be made
  };

  SliceBuffer(M merging, const WindowGrid& grid) : merging_(std::move(merging)), grid_(grid) {}

  void open(OperatorContext& context) {
    check_grid(context, grid_);
    table_ = &context.state().template buckets<K, Chunk>("slices");
  }

  const WindowGrid& grid() const { return grid_; }
  const M& merging() const { return merging_; }
  Table& chunks() { return *table_; }

  /// The number of the chunk that has a slice.
  static std::int64_t chunk_of(Slice slice) { return slice >> kShift; }

  /// See SlicedWindows. Records of slices before `open_from` are not looked up. Calls fresh(chunk, entry, hash of its key) for new entries.
  template <class Fresh>
  void find(const KeyRow<K>& keys, std::span<const EventTime> times, Slice open_from, Accumulator** found, Fresh&& fresh) {
    for (std::size_t begin = 0, end = 0; begin < times.size(); begin = end) {
      const EventTime time = times[begin];
      if (!WindowGrid::placeable(time)) [[unlikely]]
        fail_unplaceable(time);
      const Slice slice = grid_.slice_of(time);
      const EventTime from = grid_.start_of(slice);
      const EventTime until = grid_.start_of(slice + 1);
      do ++end;
      while (end < times.size() && from <= times[end] && times[end] < until);
      if (!grid_.in_some_window(slice)) {
        nowhere_ = merging_.create();
        std::fill(found + begin, found + end, &nowhere_);
      } else if (slice < open_from) {
        std::fill(found + begin, found + end, nullptr);
      } else {
        find_run(keys, begin, end, slice, found, fresh);
      }
    }
  }

  /// `lookup` has the hash of the key.
  Found find(Bucket& bucket, const K& key, const Lookup& lookup, Slice slice) {
    const auto [entry, fresh] = table_->edit(bucket, key, lookup);
    Accumulator& accumulator = entry.value.slices[slice & (N - 1)];
    if constexpr (N == 1) {
      if (fresh) accumulator = merging_.create();
    } else {
      auto& present = entry.value.present;
      const std::uint32_t bit = std::uint32_t{1} << (slice & (N - 1));
      if constexpr (kSmall) {
        // A select: whether a slice is new is hard to predict, and a wrong guess costs more than all the rest.
        Accumulator value = merging_.create();
        if (present & bit) value = accumulator;
        accumulator = value;
      } else {
        if (!(present & bit)) accumulator = merging_.create();
      }
      present |= bit;
    }
    return {entry, accumulator, fresh};
  }
  Found find(const K& key, std::uint64_t hash, Slice slice) {
    return find(table_->bucket(chunk_of(slice)), key, {hash, SlotIndex::kNone}, slice);
  }

  /// Drops chunks, oldest first, as long as over(number) holds; each entry takes one of the budget, and is told to
  /// gone(number, chunk) before it goes.
  template <class Over, class Gone>
  Progress drop_chunks(std::size_t& budget, Over&& over, Gone&& gone) {
    for (Bucket* bucket = table_->oldest(); bucket && over(bucket->number()); bucket = table_->oldest()) {
      for (; const Entry* entry = bucket->last(); table_->drop_last(*bucket)) {
        if (budget == 0) return Progress::More;
        --budget;
        gone(bucket->number(), entry->value);
      }
      table_->drop(*bucket);
    }
    return Progress::Done;
  }

 private:
  static constexpr unsigned N = Chunk::kSlices;
  static constexpr bool kSmall = std::is_trivially_copyable_v<Accumulator> && sizeof(Accumulator) <= sizeof(std::int64_t);
  static constexpr int kShift = std::countr_zero(N);

  template <class Fresh>
  void find_run(const KeyRow<K>& keys, std::size_t begin, std::size_t end, Slice slice, Accumulator** found, Fresh& fresh) {
    Bucket& bucket = table_->bucket(chunk_of(slice));
    if constexpr (std::is_empty_v<K>) {  // all records have the same key
      const Lookup lookup{hash_of<K>(keys[begin])};
      const Found at = find(bucket, keys[begin], lookup, slice);
      std::fill(found + begin, found + end, &at.accumulator);
      if (at.fresh) fresh(bucket, at.entry, lookup.hash);
      return;
    }
    hash_each<K>(
        end - begin, [&](std::size_t i) -> decltype(auto) { return keys[begin + i]; },
        [&](std::size_t i, std::uint64_t hash) { bucket.prefetch(lookups_[begin + i].hash = hash); });
    bucket.locate(std::span(lookups_).subspan(begin, end - begin));
    for (std::size_t i = begin; i < end; ++i) {
      const Found at = find(bucket, keys[i], lookups_[i], slice);
      found[i] = &at.accumulator;
      if (at.fresh) fresh(bucket, at.entry, lookups_[i].hash);
    }
  }

  M merging_;
  WindowGrid grid_;
  Table* table_ = nullptr;
  std::array<Lookup, kLookups> lookups_{};  // of the records being found
  Accumulator nowhere_{};                   // for records between windows: nobody reads it
};

}  // namespace weir
