// One side's records of a join that goes by nearness in time, as state: buckets, each of a stretch of time. A record is found by
// key and time, and nothing is ever erased but a whole bucket, once no record of it can be of use.
//
//   table := (key, (time, number)) -> (record, matched)    numbers tell records of one key and time apart, in order of arrival
//            groups -> time                                a row for each task: records of these key groups are gone up to there
//
// So this table writes no tombstones, but it restores those of a join on disk. A record changes only in `matched`; what a snapshot in
// progress needs of it is written before that. One thread.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <weir/dataflow/operator.hpp>
#include <weir/operators/join_bucket.hpp>
#include <weir/state/snapshot_rows.hpp>
#include <weir/state/state_table.hpp>

namespace weir {

/// A buffered record's place: its time, and a number among those of one key and time.
struct BufferPlace {
  EventTime time;
  std::uint64_t number = 0;
  friend auto operator<=>(const BufferPlace&, const BufferPlace&) = default;
};
WEIR_LAZY_RECORD(BufferPlace, time, number);

/// Records of keys in these groups are done with up to a time.
struct DoneWith {
  std::uint32_t first_group = 0;
  std::uint32_t end_group = 0;
  EventTime until;
  EventTime passed = EventTime::min();  // the last watermark that the join has passed on, before the end of time
  bool marks_matched = true;            // whether records are marked when they find a partner
};
WEIR_LAZY_RECORD(DoneWith, first_group, end_group, until, passed, marks_matched);

template <class K, class T>
class JoinTable final : public Table {
 public:
  using Bucket = JoinBucket<K, T>;
  using Row = typename Bucket::Row;

  /// `width`: of a bucket.
  JoinTable(std::string name, const StateScope& scope, Duration width)
      : rows_(name),
        done_with_(std::move(name), ChunkKind::Union, scope.task, scope.parallelism),
        ownership_(scope.ownership),
        tracking_(scope.checkpointed ? SlotMarks::Tracking::On : SlotMarks::Tracking::Off),
        width_(width) {}

  /// `hash` is that of the record's key.
  void add(std::uint64_t hash, Row&& row) { bucket_of(row.time).add(hash, std::move(row)); }

  /// Calls visit(bucket, row) for every record of the key within [from, to]: in order of time, and of arrival at one time.
  template <class Visit>
  void for_range(std::uint64_t hash, const K& key, EventTime from, EventTime to, Visit&& visit) {
    for (auto at = buckets_.lower_bound(from - width_ + Duration(1)); at != buckets_.end() && at->first <= to; ++at) {
      Bucket& bucket = *at->second;
      bucket.for_range(hash, key, from, to, [&](std::uint32_t row) { visit(bucket, row); });
    }
  }

  /// Calls visit(bucket) for those that begin at `last` or before, in order.
  template <class Visit>
  void for_each_until(EventTime last, Visit&& visit) {
    for (auto at = buckets_.begin(); at != buckets_.end() && at->first <= last; ++at) visit(*at->second);
  }

  void set_matched(Bucket& bucket, std::uint32_t row) {
    if (bucket[row].value.matched) return;
    if (bucket.marks.tracking() && !bucket.marks.settled(row)) {
      if (bucket.marks.pending(row)) write_out(bucket, row);
      bucket.marks.dirty(row);
    }
    bucket[row].value.matched = true;
  }

  /// Records up to `last` are done with. Drops the buckets that have no others, a large one in steps.
  Progress drop_until(EventTime last) {
    done_until_ = std::max(done_until_, last);
    while (leaving_ || take_leaving()) {
      if (!leaving_->remove_some(kRemovedPerStep)) return Progress::More;
      keep_spare(std::move(leaving_));
    }
    return Progress::Done;
  }

  /// Whether a later checkpoint than the one that brought the record is done with it. It stays until its bucket goes.
  bool is_gone(Bucket& bucket, std::uint32_t row) const { return bucket.is_restored(row) && is_gone(bucket[row].key, bucket[row].time); }

  /// The rows of the checkpoint that was restored last.
  const std::vector<DoneWith>& restored_progress() const { return gone_; }
  /// This task's row for the next snapshots, which fill in its groups and `until`.
  DoneWith& progress() { return progress_; }
  const DoneWith& progress() const { return progress_; }

  /// Takes in what was restored. Call after each checkpoint that is, before all else.
  void settle() {
    gone_ = done_with_.items;
    if (!restored_) return;
    std::vector<std::pair<const Place*, const Buffered<T>*>> rows;
    restored_->for_each([&](const Place& at, const Buffered<T>& value) { rows.emplace_back(&at, &value); });
    std::sort(rows.begin(), rows.end(), [](const auto& a, const auto& b) { return a.first->scope < b.first->scope; });
    for (const auto& [at, value] : rows) {
      const EventTime time = at->scope.time;
      if (!is_gone(at->key, time)) bucket_of(time).restore(hash_of(at->key), at->scope.number, {at->key, time, *value});
    }
    restored_.reset();
  }

  void freeze(SnapshotMode mode) override {
    WEIR_CHECK(tracking_ == SlotMarks::Tracking::On, "a table without tracking cannot be frozen:", rows_.table());
    WEIR_CHECK(!writing_, "a table was frozen before its last snapshot was written:", rows_.table());
    for (const auto& [start, bucket] : buckets_) bucket->marks.freeze(mode);
    rows_.freeze(mode);
    done_with_.items = {{ownership_.range.first, ownership_.range.end, done_until_, progress_.passed, progress_.marks_matched}};
    done_with_.freeze(mode);
    writing_ = true;
    next_ = EventTime::min();
    unwanted_until_ = done_until_;
  }

  bool write_some(std::size_t budget, const ChunkSink& sink) override {
    if (!writing_) return true;
    done_with_.write_some(budget, sink);
    const auto next = [this] {
      const std::uint32_t row = current_->marks.next();
      if (current_->marks.pending(row)) write_out(*current_, row);
    };
    writing_ = !rows_.write_some(
        budget, [this] { return find_current(); }, next, sink);
    return !writing_;
  }

  void discard() override {
    if (!std::exchange(writing_, false)) return;
    for (const auto& [start, bucket] : buckets_) {
      if (bucket->marks.writing()) bucket->marks.discard();
    }
    rows_.discard();
    done_with_.discard();
  }

  /// Deltas change records that are there already, by their place: so they are put together first.
  void restore(const StateChunk& chunk) override {
    if (chunk.kind == ChunkKind::Union) return done_with_.restore(chunk);
    if (!restored_) restored_.emplace(rows_.table(), ownership_, SlotMarks::Tracking::Off);
    restored_->restore(chunk);
    if (chunk.kind == ChunkKind::Tombstones)
      rows_.read(chunk, [](const Place&, const Buffered<T>&) {}, [this](const Place& at) { retire(at); });
  }

  void forget_items() override { done_with_.forget_items(); }

  std::string row_schema() const override { return rows_.schema(); }

  std::size_t memory_bytes() const override {
    std::size_t bytes = 0;
    for (const auto& [start, bucket] : buckets_) bytes += bucket->memory_bytes();
    return bytes;
  }

 private:
  using Place = Scoped<K, BufferPlace>;
  using Buckets = std::map<EventTime, std::unique_ptr<Bucket>>;

  static constexpr std::size_t kRemovedPerStep = 16'384;  // records: a millisecond where each has texts

  bool is_gone(const K& key, EventTime time) const {
    return std::any_of(gone_.begin(), gone_.end(), [&](const DoneWith& done) {
      if (time > done.until) return false;
      const KeyGroup group = key_group_of(hash_of(key), ownership_.groups);
      return done.first_group <= group && group < done.end_group;
    });
  }

  /// The disk backend erases a record when it expires. If an earlier checkpoint has put it into a bucket, it must not be emitted again.
  void retire(const Place& at) {
    const auto next = buckets_.upper_bound(at.scope.time);
    if (next != buckets_.begin()) std::prev(next)->second->match_restored(at.key, at.scope.time, at.scope.number);
  }

  Bucket& bucket_of(EventTime time) {
    if (!recent_ || time < recent_start_ || time - recent_start_ >= width_) find_or_make(time);
    return *recent_;
  }

  void find_or_make(EventTime time) {
    const std::int64_t into = time.ms % width_.count();
    recent_start_ = time - Duration(into < 0 ? into + width_.count() : into);
    std::unique_ptr<Bucket>& bucket = buckets_[recent_start_];
    if (!bucket) bucket = spare_ ? std::move(spare_) : std::make_unique<Bucket>(tracking_);
    recent_ = bucket.get();
  }

  /// A bucket stays while a snapshot in progress may need it.
  bool take_leaving() {
    const auto oldest = buckets_.begin();
    if (oldest == buckets_.end() || oldest->first + width_ - Duration(1) > done_until_ || oldest->second->marks.writing()) return false;
    if (recent_ == oldest->second.get()) recent_ = nullptr;
    leaving_ = std::move(oldest->second);
    buckets_.erase(oldest);
    return true;
  }

  void keep_spare(std::unique_ptr<Bucket> bucket) {
    if (spare_ || !bucket->worth_keeping()) return;
    bucket->clear();
    spare_ = std::move(bucket);
  }

  void write_out(Bucket& bucket, std::uint32_t row) {
    const Row& out = bucket[row];
    if (out.time > unwanted_until_ && !is_gone(bucket, row)) rows_.add(Place{out.key, {out.time, row}}, out.value);
    bucket.marks.written(row);
  }

  /// Goes to the bucket with the next record that the snapshot may need. False when there is none.
  bool find_current() {
    for (auto at = buckets_.lower_bound(next_); at != buckets_.end(); ++at) {
      next_ = at->first;
      current_ = at->second.get();
      if (!current_->marks.writing()) continue;
      if (current_->marks.left()) return true;
      current_->marks.finish();
    }
    return false;
  }

  SnapshotRows<Place, Buffered<T>> rows_;
  ListState<DoneWith> done_with_;
  KeyOwnership ownership_;
  SlotMarks::Tracking tracking_;
  Duration width_;
  Buckets buckets_;                  // by the time they begin at
  Bucket* recent_ = nullptr;         // the bucket that was added to last,
  EventTime recent_start_;           // and where it begins
  std::unique_ptr<Bucket> leaving_;  // while its records are being removed
  std::unique_ptr<Bucket> spare_;    // empty, for its memory
  EventTime done_until_ = EventTime::min();
  DoneWith progress_;
  std::optional<StateTable<Place, Buffered<T>>> restored_;  // until settle()
  std::vector<DoneWith> gone_;                              // by the checkpoint that was restored last

  bool writing_ = false;
  EventTime next_;             // while writing: the bucket to go on with,
  Bucket* current_ = nullptr;  // and that bucket, from find_current() on
  EventTime unwanted_until_;   // records that were done with at the freeze
};

}  // namespace weir
