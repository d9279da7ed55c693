// Tumbling and sliding windows whose state can spill to disk, with the same stored state and results as the in-memory versions. The slices
// of a key form one page. A key's deadline is the end of its next window or, after its last window, the end of the allowed lateness. Firing
// loads the key and merges the window's slices, so its cost grows with the overlap of the windows.
//
// Windows fire in order of their ends and of the keys' hashes; firing_progress.hpp says how far. One thread.
#pragma once

#include <algorithm>
#include <vector>

#include <weir/operators/slice_buffer.hpp>
#include <weir/operators/wake_first.hpp>
#include <weir/state/state_table.hpp>

namespace weir {

/// M creates and merges accumulators. N slices share one state entry.
template <class K, class M, unsigned N>
class PagedSlices final : public SlicedWindows<K, typename M::Accumulator> {
 public:
  using Accumulator = typename M::Accumulator;
  using typename SlicedWindows<K, Accumulator>::Total;
  using typename SlicedWindows<K, Accumulator>::Receiver;

  PagedSlices(M merging, const WindowGrid& grid, Duration lateness) : merging_(std::move(merging)), grid_(grid), lateness_(lateness) {}

  void open(OperatorContext& context, Receiver& receiver) override {
    context_ = &context;
    receiver_ = &receiver;
    check_grid(context, grid_);
    progress_.open(context);
    declare_lateness(context, lateness_);
    catch_up();
    table_ = &context.state().template large_table<ChunkKey, Chunk>("slices", [this](Table& table) {
      table.page_by(PageBy::Group, dues_by(fired_), dues_by(settled_));
      table.paging.settle = [this] { settled_ = fired_; };
      table.paging.evicted = [this] { drop_stale_timers(); };
      table.paging.form = std::to_string(lateness_.count());
    });
    table_->follow([this](const ChunkKey& id, const Chunk& chunk) { enqueue(id, chunk); });
  }

  void catch_up() override {
    progress_.read();
    const auto resumed = progress_.resumed();
    if (!resumed) return;
    fired_ = {*resumed};
    closed_ = *resumed - Duration(1);
  }

  void find(const KeyRow<K>& keys, std::span<const EventTime> times, Accumulator** found) override {
    lookups_.resize(times.size());
    for (std::size_t i = 0; i < times.size(); ++i) lookups_[i].hash = hash_of(keys[i]);
    table_->fetch_all(lookups_);
    for (std::size_t i = 0; i < times.size(); ++i) {
      if (!WindowGrid::placeable(times[i])) fail_unplaceable(times[i]);
      const Slice slice = grid_.slice_of(times[i]);
      if (!grid_.in_some_window(slice)) found[i] = &(nowhere_ = merging_.create());
      else if (grid_.first_end(slice) < open_from(lookups_[i].hash) || has_forgotten(slice, keys[i])) found[i] = nullptr;
      else found[i] = &edit(keys[i], slice);
    }
  }

  Accumulator* find_late(const K& key, EventTime time) override {
    const Slice slice = grid_.slice_of(time);
    const EventTime last = grid_.last_end(slice);
    table_->fetch(hash_of(key));
    if ((last < open_from(hash_of(key)) && !fires_again(last)) || has_forgotten(slice, key)) return nullptr;
    late_ = {key, slice};
    return &edit(key, slice);
  }

  void fire_late() override {
    const auto& [key, slice] = late_;
    const EventTime open = open_from(hash_of(key));
    gather(key, hash_of(key));
    for (EventTime end = grid_.first_end(slice); end <= grid_.last_end(slice) && end < open; end = end + grid_.slide()) {
      if (fires_again(end) && !progress_.has_forgotten(end, key)) fire(key, end);
    }
  }

  Progress on_watermark(EventTime watermark) override {
    limit_ = std::max(limit_, WindowGrid::clamp(watermark) + Duration(1));
    for (std::size_t lots = 1;; ++lots) {
      if (!wake_first(*table_, timers_, limit_.ms)) return Progress::More;
      if (timers_.size() == 0 || timers_.next() > limit_.ms) break;
      take_lot();
      if (lots == kFiringStep || (lots % kFiringCheck == 0 && context_->output_full())) return Progress::More;
    }
    closed_ = std::max(closed_, limit_);
    if (watermark != EventTime::max()) fired_ = std::max(fired_, Position{closed_ + Duration(1)});
    else if (fired_.order > 0) fired_ = {fired_.before + Duration(1)};
    return Progress::Done;
  }

  void before_snapshot() override {
    const EventTime begun = fired_.order > 0 ? fired_.before : fired_.before - Duration(1);
    progress_.save(fired_.before, fired_.order, std::min(limit_ - lateness_, begun));
  }

 private:
  using Slice = WindowGrid::Slice;
  using ChunkKey = Scoped<K, std::int64_t>;
  using Chunk = SliceChunk<Accumulator, N>;
  using Table = StateTable<ChunkKey, Chunk>;
  static constexpr int kShift = std::countr_zero(N);

  /// A position in the firing order, as in FiredUpTo.
  struct Position {
    EventTime before = WindowGrid::clamp(EventTime::min());
    std::uint32_t order = 0;

    friend auto operator<=>(const Position&, const Position&) = default;
  };

  /// Windows of the key that end before this have fired.
  EventTime first_unfired(std::uint64_t hash, const Position& fired) const {
    return std::max(progress_.first_unfired(key_order(hash)), key_order(hash) < fired.order ? fired.before + Duration(1) : fired.before);
  }
  EventTime open_from(std::uint64_t hash) const { return std::max(first_unfired(hash, fired_), closed_ + Duration(1)); }
  bool fires_again(EventTime end) const { return lateness_.count() > 0 && end + lateness_ > closed_; }
  bool has_forgotten(Slice slice, const K& key) const { return progress_.has_forgotten(grid_.last_end(slice), key); }
  static Slice last_slice(std::int64_t number, const Chunk& chunk) { return number * N + std::bit_width(chunk.present) - 1; }

  /// Returns the end of the chunk's next window or, if it has none, the time at which the chunk can be dropped.
  EventTime due(std::int64_t number, const Chunk& chunk, EventTime unfired) const {
    for (unsigned i = 0; i < N; ++i) {
      if ((chunk.present >> i & 1) == 0 || grid_.last_end(number * N + i) < unfired) continue;
      return std::max(grid_.first_end(number * N + i), grid_.last_end_before(unfired - Duration(1)) + grid_.slide());
    }
    return grid_.last_end(last_slice(number, chunk)) + lateness_;
  }

  typename Table::DuesOf dues_by(const Position& fired) const {
    return [this, &fired](const ChunkKey& id, const Chunk& chunk) {
      const std::uint64_t hash = hash_of(id.key);
      return Dues::at(DueLane::First, due(id.scope, chunk, first_unfired(hash, fired)).ms, hash);
    };
  }

  void enqueue(const ChunkKey& id, const Chunk& chunk) {
    const std::uint64_t hash = hash_of(id.key);
    timers_.push({due(id.scope, chunk, first_unfired(hash, fired_)).ms, hash, id.key});
  }

  void drop_stale_timers() {
    if (timers_.size() <= 2 * table_->size() + kFiringStep) return;
    timers_ = {};
    table_->for_each([this](const ChunkKey& id, const Chunk& chunk) { enqueue(id, chunk); });
  }

  Accumulator& edit(const K& key, Slice slice) {
    const ChunkKey id{key, slice >> kShift};
    const std::uint32_t bit = std::uint32_t{1} << (slice & (N - 1));
    const std::size_t before = table_->size();  // the key is in memory
    Chunk& chunk = table_->edit(id);
    Accumulator& accumulator = chunk.slices[slice & (N - 1)];
    if (table_->size() == before && (chunk.present & bit) != 0) return accumulator;
    if constexpr (N > 1) chunk.present |= bit;
    enqueue(id, chunk);
    return accumulator = merging_.create();
  }

  /// Fills chunks_.
  void gather(const K& key, std::uint64_t hash) {
    table_->fetch(hash);
    chunks_.clear();
    table_->for_each_in(hash, [&](const ChunkKey& id, const Chunk& chunk) {
      if (keys_equal(id.key, key)) chunks_.emplace_back(id.scope, &chunk);
    });
    std::sort(chunks_.begin(), chunks_.end());
  }

  /// Fires one window from chunks_. Returns false if the window has no records.
  bool fire(const K& key, EventTime end) {
    const Slice from = grid_.slice_of(end - grid_.size());
    const Slice upto = grid_.slice_of(end);
    const Accumulator* result = nullptr;
    for (const auto& [number, chunk] : chunks_) {
      for (unsigned i = 0; i < N; ++i) {
        if ((chunk->present >> i & 1) == 0 || number * N + i < from || number * N + i >= upto) continue;
        if (result != nullptr && result != &whole_) result = &(whole_ = *result);
        if (result != nullptr) merging_.merge(whole_, chunk->slices[i]);
        else result = &chunk->slices[i];
      }
    }
    const Total total{&key, result};
    if (result != nullptr) receiver_->take({&total, 1}, grid_.window_ending(end));
    return result != nullptr;
  }

  /// Fires all keys with the earliest time and key order together, because the stored progress cannot distinguish them.
  void take_lot() {
    const EventTime time{timers_.first().ms};
    const std::uint32_t order = key_order(timers_.first().hash);
    lot_.clear();
    while (timers_.next() == time.ms && key_order(timers_.first().hash) == order) {
      auto timer = timers_.pop();
      const auto is_same = [&](const auto& other) { return keys_equal(other.key, timer.key); };
      if (std::none_of(lot_.begin(), lot_.end(), is_same)) lot_.push_back(std::move(timer));
    }
    const bool ends_window = grid_.last_end_before(time) == time && time >= first_unfired(lot_.front().hash, fired_);
    bool has_fired = false;
    for (std::size_t i = 0; ends_window && i < lot_.size(); ++i) {
      gather(lot_[i].key, lot_[i].hash);
      has_fired |= fire(lot_[i].key, time);
    }
    if (has_fired) fired_ = order + 1 == 0 ? Position{time + Duration(1)} : Position{time, order + 1};
    for (const auto& timer : lot_) tidy(timer.key, timer.hash);
  }

  /// Drops what no window and no late record needs, and sets the key's next timer.
  void tidy(const K& key, std::uint64_t hash) {
    gather(key, hash);
    const EventTime unfired = first_unfired(hash, fired_);
    EventTime next = EventTime::max();
    for (const auto& [number, chunk] : chunks_) {
      const EventTime last = grid_.last_end(last_slice(number, *chunk));
      if (last < unfired && last + lateness_ <= limit_) table_->erase({key, number});
      else next = std::min(next, due(number, *chunk, unfired));
    }
    if (next != EventTime::max()) timers_.push({next.ms, hash, key});
  }

  M merging_;
  WindowGrid grid_;
  Duration lateness_;
  FiringProgress progress_;
  OperatorContext* context_ = nullptr;
  Receiver* receiver_ = nullptr;
  Table* table_ = nullptr;
  TimerBuckets<K> timers_;  // for the keys in memory; a key may have several
  Position fired_;
  Position settled_;                                        // fired_ when the flush began: the store must match its checkpoint
  EventTime closed_ = WindowGrid::clamp(EventTime::min());  // windows that end here or before have fired
  EventTime limit_ = EventTime::min();                      // windows that end here or before are over
  std::pair<K, Slice> late_{};                              // the key and slice of the last find_late()
  std::vector<Lookup> lookups_;
  std::vector<typename TimerBuckets<K>::Timer> lot_;
  std::vector<std::pair<std::int64_t, const Chunk*>> chunks_;  // of one key, by number
  Accumulator whole_{};
  Accumulator nowhere_{};  // absorbs records between windows, and is never read
};

}  // namespace weir
