// The records that one side of a join keeps of one stretch of time, in order of arrival. Adding one is an append and a look at the
// index; the stretch goes as a whole. The records of a key are linked, newest first, which is all that most keys need. A key that has
// many gets them in order of time when it is first searched, so that finding a few among many costs no more than they do.
#pragma once

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include <weir/operators/ordered_rows.hpp>
#include <weir/record/codec.hpp>
#include <weir/record/keep_texts.hpp>
#include <weir/state/key_comparison.hpp>
#include <weir/state/slot_index.hpp>
#include <weir/state/slot_marks.hpp>

namespace weir {

/// A record as it is stored; `matched` is kept by outer joins only.
template <class T>
struct Buffered {
  T record{};
  bool matched = false;
};
template <class T>
constexpr auto weir_fields(const Buffered<T>*) {
  return std::make_tuple(make_field("record", &Buffered<T>::record), make_field("matched", &Buffered<T>::matched));
}
template <class T>
constexpr std::string_view weir_record_name(const Buffered<T>*) {
  return "Buffered";
}

/// One thread.
template <class K, class T>
class JoinBucket {
 public:
  struct Row {
    K key;
    EventTime time;
    Buffered<T> value;
  };

  explicit JoinBucket(SlotMarks::Tracking tracking) : marks(tracking) {}

  std::uint32_t size() const { return static_cast<std::uint32_t>(rows_.size()); }
  Row& operator[](std::uint32_t row) { return rows_[row]; }

  /// `hash` is that of the key.
  void add(std::uint64_t hash, Row&& row) {
    const std::uint32_t number = size();
    WEIR_CHECK(number < kOrdered, "a time bucket of a join has too many records:", number);
    std::uint32_t& newest = newest_.noted(hash, number);
    std::uint32_t older = kNone;
    if (newest >= kOrdered) ordered_[newest - kOrdered].add(row.time, number);
    else if (newest != number) older = std::exchange(newest, number);
    older_.push_back(older);
    rows_.push_back(std::move(row));
    keep_texts(rows_.back().key);
    keep_texts(rows_.back().value.record);
    if (marks.tracking()) marks.add(marks.append());
  }

  /// Adds a record of a checkpoint, which has `number` there; if an earlier checkpoint has brought it, takes what has changed since.
  /// All of these come before the first add().
  void restore(std::uint64_t hash, std::uint64_t number, Row&& row) {
    const auto same = [&](std::uint32_t at) { return is_at(at, row.key, row.time, number); };
    const auto [at, is_new] = restored_.find_or_add(place_hash(hash, row.time, number), same, [&] { return size(); });
    if (is_new) {
      numbers_.push_back(number);
      add(hash, std::move(row));
    } else {
      rows_[at].value.matched = row.value.matched;
    }
  }
  /// Marks a restored record as matched, if it is here.
  void match_restored(const K& key, EventTime time, std::uint64_t number) {
    const auto same = [&](std::uint32_t at) { return is_at(at, key, time, number); };
    if (const auto at = restored_.find(place_hash(hash_of(key), time, number), same); at != kNone) rows_[at].value.matched = true;
  }
  bool is_restored(std::uint32_t row) const { return row < numbers_.size(); }

  /// Calls visit(row) with the number of every record of the key within [from, to]: in order of time, and of arrival at one time.
  template <class Visit>
  void for_range(std::uint64_t hash, const K& key, EventTime from, EventTime to, Visit&& visit) {
    std::uint32_t newest = newest_.find(hash, [](std::uint32_t) { return true; });
    if (newest == kNone) return;
    if (newest < kOrdered) {
      std::array<std::uint32_t, kLongest> found;
      auto first = found.end();
      std::uint32_t row = newest;
      for (std::size_t steps = 0; row != kNone && steps < kLongest; ++steps, row = older_[row]) {
        const Row& candidate = rows_[row];
        if (from <= candidate.time && candidate.time <= to && candidate.key == key) *--first = row;
      }
      if (row == kNone) {
        const auto earlier = [&](std::uint32_t a, std::uint32_t b) { return std::pair(rows_[a].time, a) < std::pair(rows_[b].time, b); };
        if (found.end() - first > 1) std::sort(first, found.end(), earlier);
        for (; first != found.end(); ++first) visit(*first);
        return;
      }
      newest = put_in_order(hash, newest);
    }
    ordered_[newest - kOrdered].for_range(from, to, [&](std::uint32_t row) {
      if (rows_[row].key == key) visit(row);
    });
  }

  /// Removes up to `count` records. False when there are more. Nothing else may follow before clear().
  bool remove_some(std::size_t count) {
    rows_.erase(rows_.end() - static_cast<std::ptrdiff_t>(std::min(count, rows_.size())), rows_.end());
    return rows_.empty();
  }

  /// Keeps the memory.
  void clear() {
    marks.clear();
    unseen = 0;
    rows_.clear();
    older_.clear();
    ordered_.clear();
    newest_.clear();
    numbers_ = std::vector<std::uint64_t>();
    restored_ = {};
  }

  /// Whether it is well enough filled that the next one may have its memory.
  bool worth_keeping() const { return older_.size() * 4 > older_.capacity(); }
  std::size_t memory_bytes() const {
    return rows_.size() * (sizeof(Row) + sizeof(std::uint32_t)) + newest_.memory_bytes() + marks.memory_bytes() +
           numbers_.size() * sizeof(std::uint64_t) + restored_.memory_bytes();
  }

  SlotMarks marks;           // what snapshots need of each record
  std::uint32_t unseen = 0;  // records from here on have not been looked at for whether they found a partner

 private:
  static constexpr std::uint32_t kNone = SlotIndex::kNone;
  static constexpr std::uint32_t kOrdered = 1U << 31;  // from here on numbers in the index are places in ordered_, not rows
  static constexpr std::size_t kLongest = 32;          // records: a longer search costs more than it does to have them in order

  static std::uint64_t place_hash(std::uint64_t key_hash, EventTime time, std::uint64_t number) {
    return key_hash + hash_of(time.ms + hash_of(number));
  }
  bool is_at(std::uint32_t row, const K& key, EventTime time, std::uint64_t number) const {
    return numbers_[row] == number && rows_[row].time == time && keys_equal(rows_[row].key, key);
  }

  /// Returns what the index has from now on.
  std::uint32_t put_in_order(std::uint64_t hash, std::uint32_t newest) {
    std::vector<std::uint32_t> chain;
    for (std::uint32_t row = newest; row != kNone; row = older_[row]) chain.push_back(row);
    OrderedRows& ordered = ordered_.emplace_back();
    for (auto row = chain.rbegin(); row != chain.rend(); ++row) ordered.add(rows_[*row].time, *row);
    return newest_.noted(hash, newest) = kOrdered + static_cast<std::uint32_t>(ordered_.size() - 1);
  }

  std::vector<Row> rows_;
  std::vector<std::uint32_t> older_;  // by row: the next older one of keys with the same hash
  SlotIndex newest_;                  // by hash, the newest row or where its rows are in order
  std::vector<OrderedRows> ordered_;
  std::vector<std::uint64_t> numbers_;  // by restored row: its number in the checkpoint
  SlotIndex restored_;                  // those rows by key, time and number
};

}  // namespace weir
