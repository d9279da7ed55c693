// Sliding event-time windows over an aggregate, as SlicedWindows. Records are added to slices only; when a window is over, the
// slices that are new in it go to their keys (sliding_keys.hpp), and every key that has slices in it yields its aggregate: a few
// operations per key and window, whatever the number of slices in a window. Slices are erased once no window needs them and the
// allowed lateness has passed. Stretches of time without records are skipped.
//
//   window := (take: chunks that are new) (enter: its new slices | unfold: its keys, flip: all its slices) (remake: keys with
//             late records) (fire: keys in order) (leave: slices that the next window has not) (prune: old slices)
//                                                                          each in steps, between which a snapshot may be taken
//
// A record touches nothing of its key but the slice: what is new in a slice is noted, and looked up when its first window
// is over, many keys at a time, so that cache misses overlap.
//
// State: the slices, and how far firing is (firing_progress.hpp). All else is made again from it.
#pragma once

#include <algorithm>
#include <limits>
#include <map>
#include <optional>
#include <vector>

#include <weir/operators/paged_slices.hpp>
#include <weir/operators/slice_buffer.hpp>
#include <weir/operators/sliding_keys.hpp>

namespace weir {

/// M begins and merges accumulators; N slices share an entry of state.
template <class K, class M, unsigned N>
class SlidingAggregate final : public SlicedWindows<K, typename M::Accumulator> {
 public:
  using Accumulator = typename M::Accumulator;
  using typename SlicedWindows<K, Accumulator>::Total;
  using typename SlicedWindows<K, Accumulator>::Receiver;

  SlidingAggregate(M merging, const WindowGrid& grid, Duration lateness)
      : slices_(merging, grid), keys_(std::move(merging)), lateness_(lateness) {
    close(WindowGrid::clamp(EventTime::min()));
  }

  std::unique_ptr<SlicedWindows<K, Accumulator>> for_disk() const override {
    return std::make_unique<PagedSlices<K, M, N>>(slices_.merging(), slices_.grid(), lateness_);
  }

  void open(OperatorContext& context, Receiver& receiver) override {
    context_ = &context;
    receiver_ = &receiver;
    slices_.open(context);
    progress_.open(context);
    declare_lateness(context, lateness_);
    if (const auto resumed = progress_.resumed()) {
      resume_at_ = grid().first_end(grid().slice_of(*resumed - Duration(1)));
      fired_for_some_ = progress_.furthest();
    }
    slices_.chunks().for_each([this](const Bucket& bucket) {
      bucket.for_each([&](const Entry& entry) { note(bucket.number(), entry, hash_of(entry.key)); });
    });
    slices_.chunks().restore_by([this](std::int64_t number, const K& key, Chunk& chunk) { restore(number, key, chunk); });
  }

  /// Slides on to the last window that has fired for all keys, without firing: the first one to fire then costs what any does.
  void catch_up() override {
    progress_.read();
    const auto resumed = progress_.resumed();
    if (!resumed) return;
    fired_for_some_ = progress_.furthest();
    fired_for_all_ = *resumed;
    const EventTime limit = *resumed - Duration(1);
    resume_at_ = grid().last_end_before(limit);
    while (slide_to(limit) == Progress::More) {}
  }

  void find(const KeyRow<K>& keys, std::span<const EventTime> times, Accumulator** found) override {
    slices_.find(keys, times, open_from_, found,
                 [this](const Bucket& bucket, const Entry& entry, std::uint64_t hash) { note(bucket.number(), entry, hash); });
    if (progress_.last_forgotten() <= end_) return;
    // The run restored from has fired and dropped windows that the watermark has not reached.
    for (std::size_t i = 0; i < times.size(); ++i) {
      const Slice slice = grid().slice_of(times[i]);
      if (grid().in_some_window(slice) && progress_.has_forgotten(grid().last_end(slice), keys[i])) found[i] = nullptr;
    }
  }

  Accumulator* find_late(const K& key, EventTime time) override {
    const Slice slice = grid().slice_of(time);
    if (grid().last_end(slice) + lateness_ <= closed_ || progress_.has_forgotten(grid().last_end(slice), key)) return nullptr;
    std::size_t endless = std::numeric_limits<std::size_t>::max();
    take_before(open_from_, endless);
    const std::uint64_t hash = hash_of(key);
    const auto [entry, accumulator, fresh] = slices_.find(key, hash, slice);
    if (fresh) keys_.add(entry.key, hash, Buffer::chunk_of(slice), entry.value);
    const Id id = entry.value.key;
    if (grid().last_end(slice) > end_ && keys_.change(id)) changed_.push_back(id);
    late_ = {id, slice};
    return &accumulator;
  }

  /// The windows around the slice that are over, but not for longer than the allowed lateness.
  void fire_late() override {
    EventTime first = grid().first_end(late_.slice);
    while (first + lateness_ <= closed_ || progress_.has_forgotten(first, keys_.key(late_.id))) first = first + grid().slide();
    const EventTime last = std::min(grid().last_end(late_.slice), end_);
    if (first > last) return;
    keys_.each_window_around(late_.id, late_.slice, first, last, grid(), [&](EventTime end, const Accumulator& accumulator) {
      const Total total{&keys_.key(late_.id), &accumulator};
      receiver_->take({&total, 1}, grid().window_ending(end));
    });
  }

  Progress on_watermark(EventTime watermark) override {
    if (watermark == EventTime::max() && !last_closed_) last_closed_ = closed_;
    limit_ = std::max(limit_, WindowGrid::clamp(watermark) + Duration(1));
    return slide_to(WindowGrid::clamp(watermark) + Duration(1));
  }

  /// Windows that end at `limit` or before are over.
  Progress slide_to(EventTime limit) {
    std::size_t budget = kFiringStep;
    Progress progress = Progress::Done;
    while (progress == Progress::Done && begin_window(limit)) {
      switch (phase_) {
        case Phase::Between: break;
        case Phase::Take: progress = take(budget); break;
        case Phase::Enter: progress = enter(budget); break;
        case Phase::Unfold: progress = unfold(budget); break;
        case Phase::Flip: progress = flip(budget); break;
        case Phase::Remake: progress = remake(budget); break;
        case Phase::Fire: progress = fire(budget); break;
        case Phase::Leave: progress = leave(budget); break;
        case Phase::Prune: progress = prune(end_, limit, budget); break;
      }
    }
    if (progress == Progress::Done) progress = prune(EventTime::max(), limit, budget);
    if (progress == Progress::Done) close(std::max(closed_, limit));
    return progress;
  }

  void before_snapshot() override {
    const EventTime closed = last_closed_ ? std::max(*last_closed_, yielded_end_) : std::max(closed_, fired_end_);
    const EventTime forgotten = std::min(limit_ - lateness_, closed);
    switch (phase_) {
      case Phase::Between: return progress_.save(closed + Duration(1), 0, forgotten);
      case Phase::Take:
      case Phase::Enter:
      case Phase::Unfold:
      case Phase::Flip:
      case Phase::Remake: return progress_.save(end_, 0, forgotten);
      case Phase::Fire:
        if (cursor_ < keys_.members().size()) return progress_.save(end_, keys_.members()[cursor_].order(), forgotten);
        [[fallthrough]];
      case Phase::Leave:
      case Phase::Prune: return progress_.save(end_ + Duration(1), 0, forgotten);
    }
  }

 private:
  using Chunk = LinkedChunk<Accumulator, N>;
  using Buffer = SliceBuffer<K, M, Chunk>;
  using Bucket = typename Buffer::Bucket;
  using Entry = typename Buffer::Entry;
  using Keys = SlidingKeys<K, M, N>;
  using Id = typename Keys::Id;
  using Slice = WindowGrid::Slice;

  struct Fresh {
    std::uint64_t key_hash;
    const Entry* entry;
  };
  struct Late {
    Id id = 0;
    Slice slice = 0;
  };
  enum class Phase : std::uint8_t { Between, Take, Enter, Unfold, Flip, Remake, Fire, Leave, Prune };

  const WindowGrid& grid() const { return slices_.grid(); }

  /// Every window that ends here or before is done with.
  void close(EventTime limit) {
    closed_ = limit;
    end_ = grid().last_end_before(limit);
    open_from_ = grid().slice_of(end_);
  }

  /// There is a new chunk, which no window that is over has seen.
  void note(std::int64_t number, const Entry& entry, std::uint64_t key_hash) {
    if (!last_fresh_ || last_number_ != number) {
      last_number_ = number;
      last_fresh_ = &fresh_[number];
    }
    last_fresh_->push_back({key_hash, &entry});
  }

  /// A chunk of a later checkpoint keeps the links of the one it replaces. Slices that a window has seen change by late records only,
  /// and go the way of these.
  void restore(std::int64_t number, const K& key, SliceChunk<Accumulator, N>& chunk) {
    const bool seen = number * N < open_from_;
    std::size_t endless = std::numeric_limits<std::size_t>::max();
    if (seen) take_before(open_from_, endless);
    const std::uint64_t hash = hash_of(key);
    const auto [entry, fresh] = slices_.chunks().edit(slices_.chunks().bucket(number), key, {hash, SlotIndex::kNone});
    bool late = false;
    for (unsigned i = 0; i < N && number * N + i < open_from_; ++i) {
      const bool had = !fresh && (entry.value.present >> i & 1);
      if (chunk.present >> i & 1) late |= !had || !stored_alike(entry.value.slices[i], chunk.slices[i]);
    }
    static_cast<SliceChunk<Accumulator, N>&>(entry.value) = std::move(chunk);
    if (fresh && !seen) note(number, entry, hash);
    if (!seen) return;
    if (fresh) keys_.add(entry.key, hash, number, entry.value);
    if (late && grid().last_end(number * N + (N - 1)) > end_ && keys_.change(entry.value.key)) changed_.push_back(entry.value.key);
  }

  // --- windows that are over ---

  /// Whether a window is in progress, or the next one with records in it is over.
  bool begin_window(EventTime limit) {
    if (phase_ != Phase::Between) return true;
    EventTime next = end_ + grid().slide();
    if (keys_.members().empty() && changed_.empty()) {
      const Bucket* const bucket = slices_.chunks().from(Buffer::chunk_of(window_.upto));
      if (!bucket) return false;
      next = std::max(next, grid().first_end(std::max(window_.upto, bucket->number() * N)));
      if (resume_at_ <= limit) next = std::max(next, resume_at_);
    }
    if (next > limit) return false;
    end_ = next;
    phase_ = Phase::Take;
    return true;
  }

  /// Chunks with slices in the window go to their keys.
  Progress take(std::size_t& budget) {
    const typename Keys::Range window{grid().slice_of(end_ - grid().size()), grid().slice_of(end_)};
    if (take_before(window.upto, budget) == Progress::More) return Progress::More;
    next_from_ = grid().slice_of(end_ + grid().slide() - grid().size());
    const bool flips = next_from_ > flip_ || end_ != fired_end_ + grid().slide();
    at_slice_ = std::max(window_.upto, window.from);
    window_ = window;
    cursor_ = 0;
    phase_ = flips ? Phase::Unfold : Phase::Enter;
    return Progress::Done;
  }

  Progress take_before(Slice upto, std::size_t& budget) {
    while (!fresh_.empty() && fresh_.begin()->first * N < upto) {
      auto& [number, all] = *fresh_.begin();
      for (; !all.empty(); all.pop_back()) {
        if (budget == 0) return Progress::More;
        --budget;
        fetch_ahead(all);
        keys_.add(all.back().entry->key, all.back().key_hash, number, all.back().entry->value);
      }
      fresh_.erase(fresh_.begin());
      last_fresh_ = nullptr;
    }
    return Progress::Done;
  }

  [[gnu::always_inline]] void fetch_ahead(const std::vector<Fresh>& all) const {
    if (all.size() > kPrefetchIndex) {
      keys_.prefetch_index(all[all.size() - 1 - kPrefetchIndex].key_hash);
      __builtin_prefetch(all[all.size() - 1 - kPrefetchIndex].entry);
    }
    if (all.size() > kPrefetchEntry) keys_.prefetch_key(all[all.size() - 1 - kPrefetchEntry].key_hash);
  }

  /// Calls visit(chunk, i) for all keys' slices from at_slice_ up to `upto`, oldest first.
  template <class Visit>
  Progress each_slice(Slice upto, std::size_t& budget, Visit&& visit) {
    for (; at_slice_ < upto; ++at_slice_) {
      const std::int64_t number = Buffer::chunk_of(at_slice_);
      const Bucket* const bucket = slices_.chunks().from(number);
      if (!bucket || bucket->number() != number) continue;
      const auto i = static_cast<unsigned>(at_slice_ & (N - 1));
      const auto visit_slice = [&](const Entry& entry) {
        if (entry.value.present >> i & 1) visit(entry.value, i);
      };
      if (visit_some(*bucket, budget, visit_slice) == Progress::More) return Progress::More;
    }
    return Progress::Done;
  }

  /// Calls visit(entry) for those that it has not been called for.
  template <class Visit>
  Progress visit_some(const Bucket& bucket, std::size_t& budget, Visit&& visit) {
    if (budget == 0) return Progress::More;
    const std::size_t step = std::min(budget, bucket.size());
    place_ = bucket.visit_some(place_, budget, visit);
    budget -= step;
    return place_ == 0 ? Progress::Done : Progress::More;
  }

  Progress enter(std::size_t& budget) {
    const auto visit = [this](const auto& chunk, unsigned i) { keys_.enter(chunk, i); };
    if (each_slice(window_.upto, budget, visit) == Progress::More) return Progress::More;
    phase_ = Phase::Remake;
    return Progress::Done;
  }

  Progress unfold(std::size_t& budget) {
    for (; cursor_ < keys_.members().size(); ++cursor_) {
      if (budget == 0) return Progress::More;
      --budget;
      keys_.unfold(keys_.members()[cursor_].id);
    }
    flip_ = window_.upto;
    at_chunk_ = Buffer::chunk_of(window_.upto - 1) + 1;
    phase_ = Phase::Flip;
    return Progress::Done;
  }

  /// Once in the length of a window, newest chunks first.
  Progress flip(std::size_t& budget) {
    while (const Bucket* bucket = slices_.chunks().below(at_chunk_)) {
      if ((bucket->number() + 1) * N <= window_.from) break;
      const auto visit = [&](const Entry& entry) { keys_.flip(entry.value, bucket->number(), window_); };
      if (visit_some(*bucket, budget, visit) == Progress::More) return Progress::More;
      at_chunk_ = bucket->number();
    }
    phase_ = Phase::Remake;
    return Progress::Done;
  }

  Progress remake(std::size_t& budget) {
    for (; !changed_.empty(); changed_.pop_back()) {
      if (budget == 0) return Progress::More;
      --budget;
      keys_.remake(changed_.back(), window_, flip_);
    }
    keys_.sort_in();
    cursor_ = 0;
    phase_ = Phase::Fire;
    return Progress::Done;
  }

  Progress fire(std::size_t& budget) {
    while (end_ >= fired_for_all_ && cursor_ < keys_.members().size()) {
      if (budget == 0 || context_->output_full()) return Progress::More;
      const std::size_t end = end_of_lot(std::min(budget, kFiringCheck));
      budget -= std::min(budget, end - cursor_);
      fire_lot(end);
    }
    fired_end_ = end_;
    if (!keys_.members().empty()) yielded_end_ = end_;
    at_slice_ = window_.from;
    phase_ = Phase::Leave;
    return Progress::Done;
  }

  /// About `count` members from the cursor on. A lot ends between keys of different order only, which is how far progress_ can
  /// tell them apart.
  std::size_t end_of_lot(std::size_t count) const {
    const auto& members = keys_.members();
    std::size_t end = std::min(cursor_ + count, members.size());
    while (end < members.size() && members[end].order() == members[end - 1].order()) ++end;
    return end;
  }

  void fire_lot(std::size_t end) {
    const auto* const members = keys_.members().data();
    const std::size_t last = keys_.members().size() - 1;
    const bool all = end_ >= fired_for_some_;
    wholes_.resize(std::max(wholes_.size(), end - cursor_));
    totals_.resize(wholes_.size());
    std::size_t count = 0;
    for (; cursor_ < end; ++cursor_) {
      if (!all && progress_.first_unfired(members[cursor_].order()) > end_) continue;  // had fired in the run before
      keys_.prefetch(members[std::min(cursor_ + kPrefetchEntry, last)].id);
      const Id id = members[cursor_].id;
      totals_[count] = {&keys_.key(id), &keys_.total(id, wholes_[count])};
      ++count;
    }
    receiver_->take(std::span(totals_).first(count), grid().window_ending(end_));
  }

  Progress leave(std::size_t& budget) {
    const auto visit = [this](const auto& chunk, unsigned i) { keys_.leave(chunk, i); };
    if (each_slice(std::min(next_from_, window_.upto), budget, visit) == Progress::More) return Progress::More;
    window_.from = next_from_;
    phase_ = Phase::Prune;
    return Progress::Done;
  }

  /// Drops slices that no window after `fired` and no late record needs.
  Progress prune(EventTime fired, EventTime limit, std::size_t& budget) {
    const auto over = [&](std::int64_t number) {
      const EventTime last_end = grid().last_end(number * N + (N - 1));
      return last_end <= fired && last_end + lateness_ <= limit;
    };
    const auto gone = [this](std::int64_t number, const auto& chunk) { keys_.drop(number, chunk); };
    if (slices_.drop_chunks(budget, over, gone) == Progress::More) return Progress::More;
    keys_.sweep();
    phase_ = Phase::Between;
    return Progress::Done;
  }

  Buffer slices_;
  Keys keys_;
  Duration lateness_;
  FiringProgress progress_;
  OperatorContext* context_ = nullptr;
  Receiver* receiver_ = nullptr;

  std::map<std::int64_t, std::vector<Fresh>> fresh_;  // by number: chunks that their keys do not have yet
  std::vector<Fresh>* last_fresh_ = nullptr;          // fresh_[last_number_]
  std::int64_t last_number_ = 0;
  std::vector<Id> changed_;                           // keys with late records in windows to come
  Late late_;                                         // where find_late() has been last
  std::vector<Total> totals_;                         // of the lot being fired,
  std::vector<Accumulator> wholes_;                   // and those of them that are nowhere else

  Phase phase_ = Phase::Between;
  typename Keys::Range window_;              // what is in the aggregates
  Slice flip_ = Keys::kBeginning;            // the flip point
  Slice next_from_ = 0;                      // where the window behind that in progress begins
  Slice at_slice_ = 0;                       // while slices enter or leave: the next to do so,
  std::int64_t at_chunk_ = 0;                // while flipping: chunks from here on are done,
  std::uint32_t place_ = 0;                  // and so many places of that bucket, or of the one before
  std::size_t cursor_ = 0;                   // the next of the members to fire
  EventTime end_;                            // of the window in progress, or the last one that is over
  Slice open_from_ = 0;                      // slices from here on are in no window that is over
  EventTime fired_end_ = WindowGrid::clamp(EventTime::min());
  EventTime closed_;                         // windows that end here or before have fired
  EventTime resume_at_ = EventTime::min();
  EventTime fired_for_some_ = EventTime::min();  // windows that end before this had fired for some keys in the run before
  EventTime fired_for_all_ = EventTime::min();
  EventTime limit_ = EventTime::min();        // windows that end here or before are over
  EventTime yielded_end_ = EventTime::min();  // of the last window that has fired and had keys
  std::optional<EventTime> last_closed_;      // closed_ when the end of time came
};

/// Windows of many slices share entries of state.
template <class K, class M>
std::unique_ptr<SlicedWindows<K, typename M::Accumulator>> sliding_slices(M merging, const WindowGrid& grid, Duration lateness) {
  constexpr std::int64_t many_slices = 16;
  constexpr unsigned shared = 8;  // 64 bytes of the usual accumulators
  if (grid.slices_per_window() < many_slices) return std::make_unique<SlidingAggregate<K, M, 1>>(std::move(merging), grid, lateness);
  return std::make_unique<SlidingAggregate<K, M, shared>>(std::move(merging), grid, lateness);
}

}  // namespace weir
