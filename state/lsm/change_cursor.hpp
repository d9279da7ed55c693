// Iterators over changes in key order, and the merge of several into one change per key. Single-threaded; functions throw Failure.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <weir/state/key_value_store.hpp>

namespace weir::lsm {

using Change = KeyValueStore::Change;
using ChangeEntry = KeyValueStore::ChangeEntry;
using Changed = ChangeEntry;  // its name up to release 0.13

/// The keys from `first` up to but not including `end`. By default, all keys. Borrows them.
struct KeyRange {
  std::string_view first = {};
  std::optional<std::string_view> end = {};
};

class ChangeCursor {
 public:
  virtual ~ChangeCursor() = default;
  /// Returns the next change, valid until the next call, or nothing at the end. Changes of the same key come newest first.
  virtual std::optional<ChangeEntry> next() = 0;
};

/// Collects the merge operands of one key until its base value is found.
class PendingMerges {
 public:
  bool empty() const { return newest_first_.empty(); }
  void add_older(std::string_view merge) { newest_first_.emplace_back(merge); }
  /// Both functions clear the operands. An empty value means that the key is absent.
  std::string applied_to(std::string_view value);
  std::string as_one_merge();

 private:
  std::vector<std::string> newest_first_;
};

/// A k-way merge that yields one change per key. The change is a Merge only if no cursor has a Put or an Erase for that key.
class MergedCursor final : public ChangeCursor {
 public:
  /// Stops before the key `end`, if given.
  explicit MergedCursor(std::vector<std::unique_ptr<ChangeCursor>> newest_first, std::optional<std::string> end = {});
  std::optional<ChangeEntry> next() override;
  /// Returns how many changes it has taken from the cursors.
  std::uint64_t taken() const { return taken_; }

 private:
  struct Front {
    std::uint64_t head = 0;
    std::size_t cursor = 0;
  };

  bool comes_before(const Front& one, const Front& other) const;
  const ChangeEntry& first() const { return changes_[heap_.front().cursor]; }
  bool is_at_same_key() const { return !heap_.empty() && first().key == *key_; }
  void advance();
  ChangeEntry gather_merges();

  std::vector<std::unique_ptr<ChangeCursor>> cursors_;
  std::optional<std::string> end_;
  std::vector<ChangeEntry> changes_;  // the current change of each cursor
  std::vector<Front> heap_;
  std::optional<std::string> key_;  // the key that was returned last
  std::string value_;
  std::uint64_t taken_ = 0;
};

}  // namespace weir::lsm
