// Most aggregates need a few numbers for a group. Some need its values: DISTINCT, lists, and MIN or MAX of rows that may be taken back.
// A bag holds such values as bytes. Every change of a bag is "this value so many times more", so one journal of changes stores all kinds
// of them, and a checkpoint of a large bag costs what has changed in it. One thread.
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

#include <weir/state/slot_index.hpp>

namespace weir::rows {

class Bag {
 public:
  /// `bit` tells apart the aggregates that share a MarkedValues; elsewhere it is 0.
  using Visit = std::function<void(std::string_view value, std::int64_t count, std::uint32_t bit)>;

  virtual ~Bag() = default;
  /// Taking back a value that is not there does nothing.
  virtual void change(std::string_view value, std::int64_t count, std::uint32_t bit) = 0;
  /// Gives the changes that make an empty bag equal to this one.
  virtual void for_each(const Visit& visit) const = 0;
  /// About how long these changes are in a journal.
  virtual std::size_t bytes() const = 0;
};

enum class BagKind : std::uint8_t { Marked, Counted, Sorted, Appended, Queued, One };

/// A value that is ready to be looked up. Borrows its bytes.
struct HashedValue {
  HashedValue() = default;
  explicit HashedValue(std::string_view value);

  std::string_view bytes;
  std::uint64_t word = 0;  // the bytes, if they fit
  std::uint64_t hash = 0;
};

/// Different values in the order of their first coming, each with a number that is not 0.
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
  /// Makes an entry with 0 where there is none.
  std::uint64_t& number_of(const HashedValue& value);
  /// Drops the entries whose number is 0.
  void compact();
  std::size_t entries() const { return entries_.size(); }
  void count_bytes(const HashedValue& value, int changes);

 private:
  struct Entry {
    std::uint64_t word = 0;  // the value, or where it begins in long_values_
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

/// For DISTINCT of rows that only append: a bit for each aggregate that has seen the value.
class MarkedValues final : public HashedValues {
 public:
  static constexpr std::size_t kBits = 64;

  /// Returns those of the bits that are new.
  std::uint64_t mark(const HashedValue& value, std::uint64_t bits);
  void change(std::string_view value, std::int64_t count, std::uint32_t bit) override;
  void for_each(const Visit& visit) const override;
};

/// How often each value is there.
class CountedValues final : public HashedValues {
 public:
  /// Returns 1 if the value is new, -1 if it is gone, else 0.
  int count(const HashedValue& value, std::int64_t more);
  void change(std::string_view value, std::int64_t count, std::uint32_t bit) override;
  void for_each(const Visit& visit) const override;

 private:
  std::size_t size_ = 0;  // values that are there
};

/// The same in the order of the bytes.
class SortedValues final : public Bag {
 public:
  using Counts = std::map<std::string, std::int64_t, std::less<>>;

  const Counts& counts() const { return counts_; }
  void change(std::string_view value, std::int64_t count, std::uint32_t bit) override;
  void for_each(const Visit& visit) const override;
  std::size_t bytes() const override { return bytes_; }

 private:
  Counts counts_;
  std::size_t bytes_ = 0;
};

/// Values in the order of their coming. None is taken back.
class AppendedValues final : public Bag {
 public:
  void change(std::string_view value, std::int64_t count, std::uint32_t bit) override;
  void for_each(const Visit& visit) const override;
  std::size_t bytes() const override;

 private:
  std::string values_;
  std::vector<std::size_t> ends_;
};

/// The same where values are taken back; of equal ones the oldest goes.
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
  std::set<std::pair<std::string_view, std::uint64_t>> by_value_;  // the bytes are those of by_age_
  std::uint64_t next_ = 0;
  std::size_t bytes_ = 0;
};

/// The last value that came.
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

/// An aggregate's way into a bag.
struct Lane {
  std::uint32_t bag = 0;
  std::uint32_t bit = 0;
  std::uint32_t id = 0;  // in journals; it stays the aggregate's when a query is edited
};

/// The bags of one group, and the journal of what has changed in them.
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
  /// For a change that was made in the bag itself.
  void note(const Lane& lane, std::string_view value, std::int64_t count) {
    changed_ = true;
    if (journal_limit_ > 0) append_change(lane, value, count);
  }

  std::size_t bytes() const;
  /// Appends a journal that makes empty bags equal to these.
  void write_all(std::span<const Lane> lanes, std::string& out) const;
  /// Passes over the changes of other lanes than these, and notes none. Throws Failure when the journal ends within a change.
  void replay(std::span<const Lane> lanes, std::string_view journal);

  /// Forgets all changes so far. Later ones are kept until they outgrow the bags, unless these are so small that writing all is as cheap.
  void begin_journal();
  bool changed() const { return changed_; }
  /// All changes since begin_journal(); empty if they were not kept.
  std::string_view journal() const { return journal_; }

 private:
  void append_change(const Lane& lane, std::string_view value, std::int64_t count);

  std::vector<std::unique_ptr<Bag>> bags_;
  std::string journal_;
  std::size_t journal_limit_ = 0;
  bool changed_ = false;
};

}  // namespace weir::rows
