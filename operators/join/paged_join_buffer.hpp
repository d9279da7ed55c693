// A JoinBuffer that can spill to disk, and whose stored state is compatible with JoinTable's. The records of a key form one page, whose
// deadline is the time of its earliest record. Records are erased individually, and a search is linear in the records of its page.
//
// The page of a large key holds only its earliest records, and the others are in a JoinOverflow. The page is refilled as its records
// expire, so expiry looks only at pages, and a key whose page has fewer than kLeastInPage records has no others.
//
// A JoinTable stores no tombstones, but a time up to which its records have expired. Records that it wrote have sequence numbers below
// kFirstNumber, which distinguishes them from those added here. Not thread-safe.
#pragma once

#include <algorithm>
#include <functional>
#include <vector>

#include <weir/operators/join_overflow.hpp>
#include <weir/operators/join_table.hpp>
#include <weir/operators/wake_first.hpp>

namespace weir {

template <class K, class T>
class PagedJoinBuffer {
 public:
  using Row = typename JoinTable<K, T>::Row;
  using Visit = std::function<void(const T&, EventTime)>;
  using OverflowEntry = JoinOverflow::Entry<std::pair<K, Buffered<T>>>;

  /// Borrows the overflow.
  PagedJoinBuffer(OperatorContext& context, const std::string& name, JoinOverflow& overflow)
      : ownership_(context.state().scope().ownership),
        overflow_(overflow),
        done_with_(context.state().template list_beside<DoneWith>(name)),
        table_(context.state().template large_table<RecordKey, Buffered<T>>(name, [this](Table& table) {
          table.page_by(PageBy::Group, [](const RecordKey& at, const Buffered<T>&) {
            return Dues::at(DueLane::First, at.scope.time.ms, hash_of(at.key));
          });
          table.paging.settle = [this] { drop_gone(); };
          table.paging.evicted = [this] { drop_stale_timers(); };
        })) {
    table_.follow([this](const RecordKey& at, const Buffered<T>&) {
      has_gone_ = has_gone_ || is_gone(at);
      next_number_ = std::max(next_number_, at.scope.number + 1);
      enqueue(at);
    });
  }

  const std::vector<DoneWith>& restored_progress() const { return done_with_; }
  DoneWith& progress() { return progress_; }
  const HotTable& table() const { return table_; }

  /// Drops expired records. Call it after each restored checkpoint.
  void settle() {
    next_number_ = std::max(next_number_, overflow_.restored_number());
    has_gone_ = !done_with_.empty();
    drop_gone();
  }

  void add(Row&& row) {
    keep_texts(row.key);
    keep_texts(row.value.record);
    const std::uint64_t hash = hash_of(row.key);
    const PageRecords page = records_of(hash, row.key);
    const RecordKey at{std::move(row.key), {row.time, next_number_++}};
    if (may_overflow(page) && page.last < at.scope) return put_in_overflow(hash, at, std::move(row.value));
    table_.put(at, std::move(row.value));
    enqueue(at);
    shrink_page(hash, at.key, page.count + 1);
  }

  /// As in JoinBuffer.
  void for_range(std::uint64_t hash, const K& key, std::pair<EventTime, EventTime> range, const Visit& match) {
    table_.fetch(hash);
    find_sorted(hash, key, range);
    for (const auto& [at, value] : found_) {
      if (progress_.marks_matched && !value->matched) table_.edit(*at).matched = true;
      match(value->record, at->scope.time);
    }
    const PageRecords page = overflow_.is_used() ? records_of(hash, key) : PageRecords();
    if (!may_overflow(page)) return;
    const JoinOverflow::Place first{std::max(range.first, page.last.time), 0};
    overflow_.scan(state_key_of(hash, key), {first, {range.second, std::numeric_limits<std::uint64_t>::max()}}, [&](AnyEntry& any) {
      auto& entry = static_cast<OverflowEntry&>(any);
      match(entry.value.second.record, entry.scope.first);
      return progress_.marks_matched && !std::exchange(entry.value.second.matched, true);
    });
  }

  /// Starts an expiry step: records up to `last` can no longer find a match.
  void reach(EventTime last) {
    reached_ = last;
    budget_ = kErasedPerStep;
  }

  /// Returns the time of the next expired, unmatched record to emit. Erases the records before it, within the budget of the step.
  std::optional<EventTime> next_alone() {
    for (; budget_ > 0; --budget_) {
      if (!wake_first(table_, timers_, reached_.ms)) break;
      if (timers_.size() == 0 || timers_.next() > reached_.ms) return std::nullopt;
      table_.fetch(hash_of(timers_.first().key.key));  // which may bring an earlier one
      const RecordKey& at = timers_.first().key;
      const Buffered<T>* const value = table_.find(at);
      if (value != nullptr && progress_.marks_matched && !value->matched && !is_gone(at)) return at.scope.time;
      erase(timers_.pop().key);
    }
    budget_ = 0;
    return std::nullopt;
  }

  /// Emits and erases the record that next_alone() found.
  void tell_alone(const Visit& alone) {
    const RecordKey at = timers_.pop().key;
    alone(table_.find(at)->record, at.scope.time);
    erase(at);
  }

  Progress forget() {
    if (next_alone() || budget_ == 0) return Progress::More;
    if (reached_ != EventTime::max()) done_until_ = std::max(done_until_, reached_);
    return Progress::Done;
  }

  /// Keeps the progress rows of the restored checkpoint while any records that they cover may remain.
  void before_snapshot() {
    overflow_.store_number(next_number_);
    std::erase_if(done_with_, [&](DoneWith& done) {
      done = {std::max(done.first_group, ownership_.range.first), std::min(done.end_group, ownership_.range.end), done.until,
              progress_.passed, progress_.marks_matched};
      return done.first_group >= done.end_group || done.until <= done_until_ || done.until == EventTime::max();
    });
    done_with_.push_back({ownership_.range.first, ownership_.range.end, done_until_, progress_.passed, progress_.marks_matched});
  }

 private:
  using RecordKey = Scoped<K, BufferPlace>;
  using Table = StateTable<RecordKey, Buffered<T>>;
  static constexpr std::uint64_t kFirstNumber = std::uint64_t{1} << 62;
  static constexpr std::size_t kErasedPerStep = 4096;
  static constexpr std::size_t kLeastInPage = 8;  // records; checkpoints rely on this number. A refill reads as many with one seek
  static constexpr std::size_t kMostInPage = 2 * kLeastInPage;
  static constexpr std::size_t kMostInMemory = 256;  // before the table spills: searching more takes longer than a seek

  /// The records of a key that are in its page.
  struct PageRecords {
    std::size_t count = 0;
    BufferPlace last{EventTime::min()};
  };

  PageRecords records_of(std::uint64_t hash, const K& key) const {
    table_.fetch(hash);
    PageRecords page;
    table_.for_each_in(hash, [&](const RecordKey& at, const Buffered<T>&) {
      if (at.key == key && !is_gone(at)) page = {page.count + 1, std::max(page.last, at.scope)};
    });
    return page;
  }
  bool may_overflow(const PageRecords& page) const { return page.count >= kLeastInPage && overflow_.is_used(); }
  static StateKey state_key_of(std::uint64_t hash, const K& key) { return {hash, detail::key_bytes(key)}; }

  /// Sets found_ to the key's records in its page, which must be resident.
  void find_sorted(std::uint64_t hash, const K& key, std::pair<EventTime, EventTime> range) {
    found_.clear();
    table_.for_each_in(hash, [&](const RecordKey& at, const Buffered<T>& value) {
      if (range.first <= at.scope.time && at.scope.time <= range.second && at.key == key && !is_gone(at)) found_.emplace_back(&at, &value);
    });
    std::sort(found_.begin(), found_.end(), [](const auto& a, const auto& b) { return a.first->scope < b.first->scope; });
  }

  void put_in_overflow(std::uint64_t hash, const RecordKey& at, Buffered<T> value) {
    overflow_.put(state_key_of(hash, at.key), OverflowEntry({at.scope.time, at.scope.number}, {at.key, std::move(value)}));
  }

  /// Moves the later records of a page that has too many.
  void shrink_page(std::uint64_t hash, const K& key, std::size_t count) {
    if (count <= (table_.is_on_disk() || overflow_.is_used() ? kMostInPage : kMostInMemory)) return;
    find_sorted(hash, key, {EventTime::min(), EventTime::max()});
    for (std::size_t i = kLeastInPage; i < found_.size(); ++i) {
      const RecordKey at = *found_[i].first;
      put_in_overflow(hash, at, *found_[i].second);
      table_.erase(at);
    }
  }

  void erase(const RecordKey& at) {
    if (!table_.erase(at) || !overflow_.is_used()) return;
    const std::uint64_t hash = hash_of(at.key);
    const PageRecords page = records_of(hash, at.key);
    if (page.count != kLeastInPage - 1) return shrink_page(hash, at.key, page.count);
    overflow_.take(state_key_of(hash, at.key), {page.last.time, page.last.number}, kLeastInPage, [&](AnyEntry& any) {
      auto& entry = static_cast<OverflowEntry&>(any);
      const RecordKey taken{at.key, {entry.scope.first, entry.scope.second}};
      table_.put(taken, std::move(entry.value.second));
      enqueue(taken);
    });
  }

  bool is_gone(const RecordKey& at) const {
    return at.scope.number < kFirstNumber &&
           std::ranges::any_of(
               done_with_,
               [&](const DoneWith& done) {
                 return at.scope.time <= done.until &&
                        KeyOwnership{{done.first_group, done.end_group}, ownership_.groups}.owns(hash_of(at.key));
               });
  }

  void drop_gone() {
    if (!std::exchange(has_gone_, false)) return;
    const std::size_t before = table_.size();
    table_.erase_some(0, std::numeric_limits<std::size_t>::max(), [this](const RecordKey& at, const Buffered<T>&) { return is_gone(at); });
    if (table_.size() < before) table_.note_rewritten();
  }

  /// Timers with the same key and time fire in arrival order.
  void enqueue(const RecordKey& at) {
    constexpr std::uint64_t kLowerHalf = 0xffffffff;
    constexpr std::uint64_t kAddedHere = 0x80000000;  // above the numbers of a JoinTable, whose records arrived earlier
    const std::uint64_t order = (at.scope.number & kLowerHalf) | (at.scope.number >= kFirstNumber ? kAddedHere : 0);
    timers_.push({at.scope.time.ms, (hash_of(at.key) & ~kLowerHalf) | order, at});
  }

  void drop_stale_timers() {
    if (timers_.size() <= 2 * table_.size() + kErasedPerStep) return;
    timers_ = {};
    table_.for_each([this](const RecordKey& at, const Buffered<T>&) { enqueue(at); });
  }

  KeyOwnership ownership_;
  JoinOverflow& overflow_;
  std::uint64_t next_number_ = kFirstNumber;  // above those of all records that have been in memory
  std::vector<DoneWith>& done_with_;
  Table& table_;
  TimerBuckets<RecordKey> timers_;  // for the records in memory; a record may have several
  DoneWith progress_;
  EventTime reached_ = EventTime::min();
  EventTime done_until_ = EventTime::min();
  std::size_t budget_ = 0;  // the erasures left in this step
  bool has_gone_ = false;   // whether expired records are in memory
  std::vector<std::pair<const RecordKey*, const Buffered<T>*>> found_;
};

}  // namespace weir
