// Most aggregates need only a few numbers per group. Some need the group's values: DISTINCT, lists, and MIN or MAX of updating input. A bag
// holds such values as bytes. Every change to a bag has the form "add this value n times", where n may be negative. One journal format
// therefore serves all kinds of bags, and checkpointing a large bag costs only as much as has changed. Not thread-safe.
//
//   journal := change*
//   change  := lane count size byte*       the numbers as pack_integer() writes them
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <weir/rows/summary_tree.hpp>
#include <weir/state/slot_index.hpp>

namespace weir::rows {

class Bag {
 public:
  /// `bit` distinguishes the aggregates that share a MarkedValues; for other bags it is 0.
  using Visit = std::function<void(std::string_view value, std::int64_t count, std::uint32_t bit)>;

  virtual ~Bag() = default;
  /// Retracting a value that is not present has no effect.
  virtual void change(std::string_view value, std::int64_t count, std::uint32_t bit) = 0;
  /// Visits the changes that would rebuild this bag from an empty one.
  virtual void for_each(const Visit& visit) const = 0;
  /// The approximate size of those changes in a journal.
  virtual std::size_t bytes() const = 0;
};

enum class BagKind : std::uint8_t { Marked, Counted, Sorted, Appended, Queued, One, Hosted };

/// A value with its hash, prepared for a lookup. It borrows its bytes.
struct HashedValue {
  HashedValue() = default;
  explicit HashedValue(std::string_view value);

  std::string_view bytes;
  std::uint64_t word = 0;  // the bytes, if they fit
  std::uint64_t hash = 0;
};

/// Distinct values in the order of their first occurrence, each with a nonzero number.
class HashedValues : public Bag {
 public:
  [[gnu::always_inline]] void prefetch(const HashedValue& value) const { index_.prefetch(value.hash); }
  std::size_t bytes() const override { return bytes_; }

  /// Calls visit(value, number).
  template <class Visitor>
  void for_each_number(Visitor&& visit) const {
    for (const Entry& entry : entries_) {
      if (entry.number != 0) visit(value_of(entry), entry.number);
    }
  }

 protected:
  /// Creates an entry with the number 0 if there is none.
  std::uint64_t& number_of(const HashedValue& value);
  /// Drops the entries whose number is 0.
  void compact();
  std::size_t entries() const { return entries_.size(); }
  void count_bytes(const HashedValue& value, int changes);

 private:
  struct Entry {
    std::uint64_t word = 0;  // the value itself, or its offset in long_values_
    std::uint64_t number = 0;
    std::size_t size = 0;
  };
  std::string_view value_of(const Entry& entry) const {
    return {entry.size <= sizeof entry.word ? reinterpret_cast<const char*>(&entry.word) : long_values_.data() + entry.word, entry.size};
  }

  SlotIndex index_;
  std::vector<Entry> entries_;
  std::string long_values_;
  std::size_t bytes_ = 0;
};

/// For DISTINCT on append-only input: stores with each value one bit for each aggregate that has seen it.
class MarkedValues final : public HashedValues {
 public:
  static constexpr std::size_t kBits = 64;

  /// Sets the bits for a value, and returns those that were not set before.
  std::uint64_t mark(const HashedValue& value, std::uint64_t bits);
  void change(std::string_view value, std::int64_t count, std::uint32_t bit) override;
  void for_each(const Visit& visit) const override;
};

/// A multiset: counts the occurrences of each value.
class CountedValues final : public HashedValues {
 public:
  /// Adds `more` to the count. Returns 1 if the value has appeared, -1 if it has disappeared, and otherwise 0.
  int count(const HashedValue& value, std::int64_t more);
  void change(std::string_view value, std::int64_t count, std::uint32_t bit) override;
  void for_each(const Visit& visit) const override;

 private:
  std::size_t size_ = 0;  // the number of values with a nonzero count
};

/// A multiset that is sorted by the values' bytes.
class SortedValues final : public Bag {
 public:
  struct Counted {
    std::string value;
    std::int64_t count = 0;

    std::string_view key() const { return value; }
    double summary() const { return static_cast<double>(count); }  // the frequencies of PERCENTILE may overflow an integer
    static double combine(double a, double b) { return a + b; }
  };
  using Counts = SummaryTree<Counted>;

  const Counts& counts() const { return counts_; }
  void change(std::string_view value, std::int64_t count, std::uint32_t bit) override;
  void for_each(const Visit& visit) const override;
  std::size_t bytes() const override { return bytes_; }

 private:
  Counts counts_;
  std::size_t bytes_ = 0;
};

/// Values in arrival order, without retractions.
class AppendedValues final : public Bag {
 public:
  void change(std::string_view value, std::int64_t count, std::uint32_t bit) override;
  void for_each(const Visit& visit) const override;
  std::size_t bytes() const override;

 private:
  std::string values_;
  std::vector<std::size_t> ends_;
};

/// Values in arrival order, with retractions. Among equal values the oldest is removed.
class QueuedValues final : public Bag {
 public:
  std::size_t size() const { return by_age_.size(); }
  std::string_view oldest() const { return by_age_.begin()->second; }
  std::string_view newest() const { return by_age_.rbegin()->second; }

  void change(std::string_view value, std::int64_t count, std::uint32_t bit) override;
  void for_each(const Visit& visit) const override;
  std::size_t bytes() const override { return bytes_; }

 private:
  std::map<std::uint64_t, std::string> by_age_;
  std::set<std::pair<std::string_view, std::uint64_t>> by_value_;  // the views point into by_age_
  std::uint64_t next_ = 0;
  std::size_t bytes_ = 0;
};

/// Holds only the most recent value.
class OneValue final : public Bag {
 public:
  bool empty() const { return empty_; }
  std::string_view value() const { return value_; }

  void change(std::string_view value, std::int64_t count, std::uint32_t bit) override;
  void for_each(const Visit& visit) const override;
  std::size_t bytes() const override;

 private:
  std::string value_;
  bool empty_ = true;
};

/// Identifies the bag of an aggregate, and its bit if the bag is shared.
struct Lane {
  std::uint32_t bag = 0;
  std::uint32_t bit = 0;
  std::uint32_t id = 0;  // used in journals; it stays the same when the query is edited
};

/// The bags of one group, and the journal of their changes.
class Bags {
 public:
  explicit Bags(std::span<const BagKind> kinds);

  template <class Kind = Bag>
  Kind& at(const Lane& lane) const {
    return static_cast<Kind&>(*bags_[lane.bag]);
  }
  void change(const Lane& lane, std::string_view value, std::int64_t count) {
    bags_[lane.bag]->change(value, count, lane.bit);
    note(lane, value, count);
  }
  /// Replaces a bag by an empty one of its kind.
  void clear(const Lane& lane, BagKind kind);
  /// Records a change that the caller has made directly in a bag.
  void note(const Lane& lane, std::string_view value, std::int64_t count) {
    changed_ = true;
    if (journal_limit_ > 0) append_change(lane, value, count);
  }
  /// Records a change that no journal entry describes, so that the bags are stored whole.
  void note_unjournaled() {
    changed_ = true;
    journal_limit_ = 0;
    journal_.clear();
  }

  std::size_t bytes() const;
  /// Appends a journal that rebuilds these bags from empty ones.
  void write_all(std::span<const Lane> lanes, std::string& out) const;
  /// Applies a journal without recording its changes, and skips changes of other lanes. Throws Failure if the journal is truncated.
  void replay(std::span<const Lane> lanes, std::string_view journal);

  /// Starts a new journal. Changes are recorded until they outgrow the bags, and not at all if the bags are so small that rewriting them is
  /// as cheap.
  void begin_journal();
  bool changed() const { return changed_; }
  /// All changes since begin_journal(), or empty if they were not recorded.
  std::string_view journal() const { return journal_; }

 private:
  void append_change(const Lane& lane, std::string_view value, std::int64_t count);

  std::vector<std::unique_ptr<Bag>> bags_;
  std::string journal_;
  std::size_t journal_limit_ = 0;
  bool changed_ = false;
};

}  // namespace weir::rows
