// One side of a join whose records wait for partners near them in time. They are given up when the watermark has passed the last
// partner they could have; those that found none are told in order of time, then of the key's hash, the same in every run.
#pragma once

#include <algorithm>
#include <tuple>
#include <vector>

#include <weir/operators/join_table.hpp>
#include <weir/operators/paged_join_buffer.hpp>

namespace weir {

/// Whether a join's result tells of the records of a side that have no partner.
enum class Unmatched : std::uint8_t { Dropped, Kept };

/// Lets a change of the job say what other bounds do.
void declare_interval(OperatorContext& context, Duration lower, Duration upper);
/// The row that a task begins with, given those of earlier tasks. Throws Failure when records without a partner are now wanted, and
/// the stored ones do not say whether they have had one.
DoneWith resume_join_side(const std::string& join, const std::vector<DoneWith>& stored, Unmatched unmatched);

template <class K, class T>
class JoinBuffer {
 public:
  using Table = JoinTable<K, T>;
  using Row = typename Table::Row;

  /// Partners are up to `wait` later than a record, within a stretch of `span`.
  void open(OperatorContext& context, const std::string& name, Duration wait, Duration span, Unmatched unmatched) {
    wait_ = wait;
    unmatched_ = unmatched;
    const Duration width = std::clamp(span / kBucketsPerSpan, kNarrowest, kWidest);
    name_ = name;
    overflow_.emplace(context.state(), name, JoinOverflow::type_of<std::pair<K, Buffered<T>>>());
    if (context.state().scope().disk != nullptr) paged_ = std::make_unique<PagedJoinBuffer<K, T>>(context, name, *overflow_);
    else table_ = &context.state().declare(name, std::make_unique<Table>(name, context.state().scope(), width));
    join_ = context.name();
    catch_up();
  }
  /// Its state is now that of a later checkpoint.
  void catch_up() {
    is_restoring_ = !paged_;
    paged_ ? paged_->settle() : table_->settle();
    progress() = resume_join_side(join_, paged_ ? paged_->restored_progress() : table_->restored_progress(), unmatched_);
  }

  void before_snapshot() {
    finish_restore();
    if (paged_) paged_->before_snapshot();
  }

  bool is_on_disk() const { return paged_ && paged_->table().is_on_disk(); }
  /// Reads the records of these keys together.
  void fetch(const std::vector<Lookup>& keys) const { paged_->table().fetch_all(keys); }

  /// `hash` is that of the record's key.
  void add(std::uint64_t hash, Row&& row) {
    finish_restore();
    paged_ ? paged_->add(std::move(row)) : table_->add(hash, std::move(row));
  }

  /// Calls match(record, time) for all of the key within [from, to], in order of time.
  template <class Match>
  void for_range(std::uint64_t hash, const K& key, EventTime from, EventTime to, Match&& match) {
    if (paged_) [[unlikely]]
      return paged_->for_range(hash, key, {from, to}, match);
    finish_restore();
    table_->for_range(hash, key, from, to, [&](Bucket& bucket, std::uint32_t row) {
      if (table_->is_gone(bucket, row)) return;
      if (unmatched_ == Unmatched::Kept) table_->set_matched(bucket, row);
      match(bucket[row].value.record, bucket[row].time);
    });
  }

  /// The watermark is now this one: looks for records that get no partner any more.
  void reach(EventTime watermark) {
    const EventTime last = last_done(watermark);
    if (paged_) return paged_->reach(last);
    finish_restore();
    if (last <= reached_) return;
    reached_ = last;
    if (unmatched_ == Unmatched::Dropped) return;
    table_->for_each_until(last, [this](Bucket& bucket) {
      for (; bucket.unseen < bucket.size(); ++bucket.unseen) {
        const Row& row = bucket[bucket.unseen];
        if (row.value.matched || table_->is_gone(bucket, bucket.unseen)) continue;
        alone_.push_back({row.time, hash_of(row.key), bucket.unseen, &bucket});
        std::push_heap(alone_.begin(), alone_.end(), later);
      }
    });
  }

  /// When the next record that has none should have had its last one; empty when there is none.
  std::optional<EventTime> next_alone() {
    if (paged_) {
      const std::optional<EventTime> time = paged_->next_alone();
      return time ? std::optional(*time + wait_) : time;
    }
    while (!alone_.empty() && alone_.front().matched()) take_first();
    if (alone_.empty() || alone_.front().time > reached_) return std::nullopt;
    return alone_.front().time + wait_;
  }
  /// Calls alone(record, time) for that record.
  template <class Tell>
  void tell_alone(Tell&& alone) {
    if (paged_) return paged_->tell_alone(alone);
    const Alone next = take_first();
    const Row& row = (*next.bucket)[next.row];
    alone(row.value.record, row.time);
    table_->set_matched(*next.bucket, next.row);  // so that it is not told again
  }

  /// The time of the result for a record without a partner: the end of its interval. One that has become shorter may have ended before a
  /// watermark that is passed on already.
  EventTime time_of_alone(EventTime time) const { return std::max({time, time + wait_, progress().passed + Duration(1)}); }
  /// The join is done with this watermark.
  void passed(EventTime watermark) {
    if (watermark != EventTime::max()) progress().passed = std::max(progress().passed, watermark);
  }

  /// Forgets the records that get no partner any more; call when all have been told of.
  Progress forget() { return paged_ ? paged_->forget() : table_->drop_until(reached_); }

 private:
  using Bucket = typename Table::Bucket;

  /// A record without a partner so far.
  struct Alone {
    EventTime time;
    std::uint64_t hash;
    std::uint32_t row;
    Bucket* bucket;
    bool matched() const { return (*bucket)[row].value.matched; }
  };

  static constexpr std::int64_t kBucketsPerSpan = 4;  // more: each is searched; fewer: records stay longer than they are of use
  static constexpr Duration kNarrowest = 100ms;       // so that a bucket has some records
  static constexpr Duration kWidest = 24h * 365;

  DoneWith& progress() const { return paged_ ? paged_->progress() : table_->progress(); }

  /// A later checkpoint can erase records of the overflow, so they stay there until the buffer is first used.
  void finish_restore() {
    if (is_restoring_) [[unlikely]]
      restore_overflow();
  }

  /// Passes the records of large keys in a checkpoint of the disk backend to the table.
  void restore_overflow() {
    ChunkWriter<Scoped<K, BufferPlace>, Buffered<T>> rows;
    const ChunkSink restore = [this](const StateChunk& chunk) { table_->restore(chunk); };
    overflow_->take_restored([&](AnyEntry& any) {
      const auto& entry = static_cast<typename PagedJoinBuffer<K, T>::OverflowEntry&>(any);
      rows.add({entry.value.first, {entry.scope.first, entry.scope.second}}, entry.value.second);
      rows.send(name_, ChunkKind::Entries, restore);
    });
    if (rows.rows() > 0) rows.close();
    rows.send(name_, ChunkKind::Entries, restore);
    table_->settle();
    is_restoring_ = false;
  }

  static bool later(const Alone& a, const Alone& b) { return std::tie(a.time, a.hash, a.row) > std::tie(b.time, b.hash, b.row); }

  Alone take_first() {
    std::pop_heap(alone_.begin(), alone_.end(), later);
    const Alone first = alone_.back();
    alone_.pop_back();
    return first;
  }

  /// The time of the last records that get no partner behind a watermark.
  EventTime last_done(EventTime watermark) const { return watermark == EventTime::max() ? watermark : watermark - wait_; }

  std::string name_;
  std::optional<JoinOverflow> overflow_;
  std::string join_;  // its name
  Duration wait_{0};
  Unmatched unmatched_ = Unmatched::Dropped;
  Table* table_ = nullptr;                        // this, or where state may go to disk
  std::unique_ptr<PagedJoinBuffer<K, T>> paged_;  // that
  std::vector<Alone> alone_;  // a heap: of the buckets that the watermark has reached
  EventTime reached_ = EventTime::min();
  bool is_restoring_ = false;
};

}  // namespace weir
