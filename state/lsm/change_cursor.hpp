// Changes in the order of their keys, and how those of several buffers and runs become one for each key. One thread; functions throw Failure.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <weir/state/cold_store.hpp>

namespace weir::lsm {

using Change = ColdStore::Change;
using Changed = ColdStore::Changed;

class ChangeCursor {
 public:
  virtual ~ChangeCursor() = default;
  /// Of the changes of one key the newest comes first. Valid until the next call. Empty at the end.
  virtual std::optional<Changed> next() = 0;
};

/// The merges of one key, which wait for the value that they go into.
class PendingMerges {
 public:
  bool empty() const { return newest_first_.empty(); }
  void add_older(std::string_view merge) { newest_first_.emplace_back(merge); }
  /// These two forget the merges. An empty value is none.
  std::string applied_to(std::string_view value);
  std::string as_one_merge();

 private:
  std::vector<std::string> newest_first_;
};

/// Gives one change for each key. It is a Merge only if none of the cursors has a Put or an Erase of that key.
class MergedCursor final : public ChangeCursor {
 public:
  /// It stops before `end`, if there is one.
  explicit MergedCursor(std::vector<std::unique_ptr<ChangeCursor>> newest_first, std::optional<std::string> end = {});
  std::optional<Changed> next() override;

 private:
  struct Front {
    std::uint64_t head = 0;
    std::size_t cursor = 0;
  };

  bool comes_before(const Front& one, const Front& other) const;
  const Changed& first() const { return changes_[heap_.front().cursor]; }
  bool is_at_same_key() const { return !heap_.empty() && first().key == *key_; }
  void advance();
  Changed gather_merges();

  std::vector<std::unique_ptr<ChangeCursor>> cursors_;
  std::optional<std::string> end_;
  std::vector<Changed> changes_;  // by cursor: where it stands
  std::vector<Front> heap_;
  std::optional<std::string> key_;  // that was given last
  std::string value_;
};

}  // namespace weir::lsm
