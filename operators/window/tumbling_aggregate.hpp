// Tumbling event-time windows over an aggregate, as SlicedWindows: a window is one slice, so its result is the slice's accumulator. Without
// allowed lateness firing drops it; otherwise it stays until the watermark has passed the lateness too, and every late
// record fires it again.
//
// Firing may be interrupted by a snapshot. Without lateness the state says what is left to fire: what is there. With
// lateness keys fire in order, and firing_progress.hpp says how far. The lateness may differ from that of the run restored from.
#pragma once

#include <algorithm>
#include <array>
#include <limits>
#include <optional>
#include <set>
#include <span>
#include <vector>

#include <weir/operators/paged_slices.hpp>
#include <weir/operators/slice_buffer.hpp>
#include <weir/operators/sort_by_order.hpp>

namespace weir {

/// M begins and merges accumulators.
template <class K, class M>
class TumblingAggregate final : public SlicedWindows<K, typename M::Accumulator> {
 public:
  using Accumulator = typename M::Accumulator;
  using typename SlicedWindows<K, Accumulator>::Total;
  using typename SlicedWindows<K, Accumulator>::Receiver;

  TumblingAggregate(M merging, const WindowGrid& grid, Duration lateness) : slices_(std::move(merging), grid), lateness_(lateness) {
    close(WindowGrid::clamp(EventTime::min()));
  }

  std::unique_ptr<SlicedWindows<K, Accumulator>> for_disk() const override {
    return std::make_unique<PagedSlices<K, M, 1>>(slices_.merging(), slices_.grid(), lateness_);
  }

  void open(OperatorContext& context, Receiver& receiver) override {
    context_ = &context;
    receiver_ = &receiver;
    slices_.open(context);
    progress_.open(context);
    declare_lateness(context, lateness_);
    catch_up();
  }

  void catch_up() override {
    progress_.read();
    pending_.clear();
    newest_pending_.reset();
    if (const auto resumed = progress_.resumed()) {
      close(*resumed - Duration(1));
      mixed_until_ = slices_.grid().slice_of(slices_.grid().last_end_before(progress_.furthest()));
    }
    slices_.chunks().for_each([this](const Bucket& bucket) { restore(bucket); });
  }

  void find(const KeyRow<K>& keys, std::span<const EventTime> times, Accumulator** found) override {
    slices_.find(keys, times, std::max(open_from_, mixed_until_), found,
                 [this](const Bucket& bucket, const Entry&, std::uint64_t) { pending(bucket.number()); });
  }

  /// Also, after a restore, for a record of a window that has fired for some keys.
  Accumulator* find_late(const K& key, EventTime time) override {
    const Slice slice = slices_.grid().slice_of(time);
    const std::uint64_t hash = hash_of(key);
    const bool fired = slice < open_from_ || has_fired(hash, slice);
    if (fired && (!retains() || end_of(slice) + lateness_ <= closed_ || progress_.has_forgotten(end_of(slice), key))) return nullptr;
    const auto [entry, accumulator, fresh] = slices_.find(key, hash, slice);
    if (!fired) pending(slice);
    late_ = fired ? &entry : nullptr;
    late_slice_ = slice;
    return &accumulator;
  }

  void fire_late() override {
    if (late_) fire(*late_, late_slice_);
  }

  Progress on_watermark(EventTime watermark) override {
    const EventTime limit = WindowGrid::clamp(watermark) + Duration(1);  // windows that end here or before are over
    limit_ = std::max(limit_, limit);
    std::size_t budget = kFiringStep;
    while (!pending_.empty() && end_of(*pending_.begin()) <= limit) {
      if (fire(*pending_.begin(), budget) == Progress::More) return Progress::More;
    }
    if (clean_up(limit, budget) == Progress::More) return Progress::More;
    if (watermark == EventTime::max() && !last_closed_) last_closed_ = closed_;
    close(std::max(closed_, limit));
    return Progress::Done;
  }

  void before_snapshot() override {
    const EventTime closed = last_closed_.value_or(closed_);
    const bool fires = !pending_.empty() && end_of(*pending_.begin()) <= limit_;  // and may have dropped some of its keys
    const EventTime forgotten = std::min(limit_ - lateness_, fires ? end_of(*pending_.begin()) : closed);
    if (firing_.empty()) progress_.save(closed + Duration(1), 0, forgotten);
    else progress_.save(end_of(*pending_.begin()), firing_[fired_].order(), forgotten);
  }

 private:
  using Buffer = SliceBuffer<K, M, SliceChunk<Accumulator, 1>>;
  using Bucket = typename Buffer::Bucket;
  using Entry = typename Buffer::Entry;
  using Slice = WindowGrid::Slice;

  struct Due {
    std::uint32_t key_order;
    const Entry* entry;  // in the table; stays there until its bucket goes
    std::uint32_t order() const { return key_order; }
  };

  bool retains() const { return lateness_.count() > 0; }
  EventTime end_of(Slice slice) const { return slices_.grid().last_end(slice); }

  void close(EventTime limit) {
    closed_ = limit;
    open_from_ = slices_.grid().slice_of(slices_.grid().last_end_before(limit));
  }

  void pending(Slice slice) {
    if (newest_pending_ == slice) return;
    pending_.insert(slice);
    newest_pending_ = slice;
  }

  void restore(const Bucket& bucket) {
    if (bucket.number() >= mixed_until_) return pending(bucket.number());
    if (bucket.number() < open_from_) return;
    bool unfired = false;
    bucket.for_each([&](const Entry& entry) { unfired |= !has_fired(hash_of(entry.key), bucket.number()); });
    if (unfired) pending(bucket.number());
  }
  /// Whether the run restored from has fired a key's window.
  bool has_fired(std::uint64_t key_hash, Slice slice) const {
    return slice < mixed_until_ && end_of(slice) < progress_.first_unfired(key_order(key_hash));
  }

  void fire(const Entry& entry, Slice slice) {
    const Total total{&entry.key, &entry.value.slices[0]};
    receiver_->take({&total, 1}, slices_.grid().window_ending(end_of(slice)));
  }

  Progress fire(Slice slice, std::size_t& budget) {
    Bucket& bucket = slices_.chunks().bucket(slice);
    if ((retains() ? fire_in_order(bucket, budget) : fire_and_drop(bucket, budget)) == Progress::More) return Progress::More;
    pending_.erase(pending_.begin());
    newest_pending_.reset();
    close(std::max(closed_, end_of(slice)));
    return Progress::Done;
  }

  Progress fire_and_drop(Bucket& bucket, std::size_t& budget) {
    const Window window = slices_.grid().window_ending(end_of(bucket.number()));
    const bool mixed = bucket.number() < mixed_until_;  // a run with lateness keeps the keys that it has fired
    while (bucket.size() > 0) {
      if (budget == 0) return Progress::More;
      const std::span<const Entry> entries = bucket.last_some(std::min(kFiringCheck, budget));
      budget -= entries.size();
      std::size_t count = 0;
      for (const Entry& entry : entries) {
        if (!mixed || !has_fired(hash_of(entry.key), bucket.number())) totals_[count++] = {&entry.key, &entry.value.slices[0]};
      }
      receiver_->take(std::span(totals_).first(count), window);
      slices_.chunks().drop_last(bucket, entries.size());
      if (context_->output_full()) return Progress::More;
    }
    slices_.chunks().drop(bucket);
    return Progress::Done;
  }

  Progress fire_in_order(const Bucket& bucket, std::size_t& budget) {
    if (firing_.empty()) gather(bucket);
    for (; fired_ < firing_.size(); ++fired_) {
      // Only between keys of different order, which is how far progress_ can tell them apart.
      const bool same = fired_ > 0 && firing_[fired_].order() == firing_[fired_ - 1].order();
      if (must_pause(budget) && !same) return Progress::More;
      if (fired_ + kPrefetchEntry < firing_.size()) __builtin_prefetch(firing_[fired_ + kPrefetchEntry].entry);
      fire(*firing_[fired_].entry, bucket.number());
    }
    firing_.clear();
    return Progress::Done;
  }

  void gather(const Bucket& bucket) {
    bucket.for_each([&](const Entry& entry) {
      const std::uint64_t hash = hash_of(entry.key);
      if (!has_fired(hash, bucket.number())) firing_.push_back({key_order(hash), &entry});
    });
    sort_by_order(firing_, spare_);
    fired_ = 0;
  }

  bool must_pause(std::size_t& budget) const {
    if (budget > 0) --budget;
    return budget == 0 || (budget % kFiringCheck == 0 && context_->output_full());
  }

  /// Drops windows that no late record can fire again.
  Progress clean_up(EventTime limit, std::size_t& budget) {
    const auto over = [&](Slice slice) { return end_of(slice) + lateness_ <= limit; };
    return slices_.drop_chunks(budget, over, [](Slice, const auto&) {});
  }

  Buffer slices_;
  Duration lateness_;
  FiringProgress progress_;
  OperatorContext* context_ = nullptr;
  Receiver* receiver_ = nullptr;

  std::set<Slice> pending_;              // slices that have not fired, or not all of their keys
  std::optional<Slice> newest_pending_;  // the last one that went there
  std::vector<Due> firing_;              // with lateness: the keys of the window being fired, in order; empty between windows
  std::vector<Due> spare_;               // for sorting
  std::size_t fired_ = 0;
  std::array<Total, kFiringCheck> totals_;
  const Entry* late_ = nullptr;  // what find_late() found, if its window has fired
  Slice late_slice_ = 0;
  EventTime closed_;                     // windows that end here or before have fired
  EventTime limit_ = EventTime::min();   // windows that end here or before are over
  std::optional<EventTime> last_closed_;  // at the end of time: closed_ behind the last window that there was
  Slice open_from_ = 0;                  // slices from here on belong to no fired window
  Slice mixed_until_ = std::numeric_limits<Slice>::min();  // after a restore: slices before this one have fired for some keys
};

template <class K, class M>
std::unique_ptr<SlicedWindows<K, typename M::Accumulator>> tumbling_slices(M merging, const WindowGrid& grid, Duration lateness) {
  return std::make_unique<TumblingAggregate<K, M>>(std::move(merging), grid, lateness);
}

}  // namespace weir
