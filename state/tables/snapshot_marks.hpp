// Which entries of a table the snapshot in progress still has to write, and which the next one has to: a byte of marks for each
// entry, so that a freeze touches none of them and a change to an entry that needs nothing costs one comparison.
//
//   mark := live stored parity epoch     stored: some snapshot has it; parity: written by the last full pass;
//                                        epoch: dirty in epoch 1 or 2, or clean. 0: there is no entry
//
//   before a change: if (!settled(mark)) { if (pending(mark)) write it out; dirty(mark, slot); }
//   a snapshot:      freeze (left: next, and if that is pending write it out)* finish | discard
//   written out:     written(mark)
//
// The table keeps the marks, beside its entries or in an array (slot_marks.hpp), and numbers its slots. A value; one thread.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include <weir/state/table.hpp>

namespace weir {

struct StateScope;

using Mark = std::uint8_t;

class SnapshotMarks {
 public:
  /// Whether snapshots will be taken; without, changes are not recorded.
  enum class Tracking : std::uint8_t { Off, On };

  explicit SnapshotMarks(Tracking tracking) : tracking_(tracking == Tracking::On) {}
  explicit SnapshotMarks(const StateScope& scope);

  bool tracking() const { return tracking_; }
  static bool live(Mark mark) { return (mark & kLive) != 0; }
  /// Whether a snapshot has been given the entry, so that the next one must say when it is erased.
  static bool stored(Mark mark) { return (mark & kStored) != 0; }

  /// Whether it has not changed since the last snapshot, which has been written.
  static bool clean(Mark mark) { return (mark & kEpoch) == 0; }
  /// Whether the entry may be changed as it is.
  bool settled(Mark mark) const { return (mark & ~kStored) == hot_; }
  /// Frozen and not yet written out.
  bool pending(Mark mark) const {
    if (!writing_ || !(mark & kLive)) return false;
    if (full_) return (mark & kParity) != (hot_ & kParity);
    return (mark & kEpoch) != 0 && (mark & kEpoch) != (hot_ & kEpoch);
  }

  /// An entry is made in a slot.
  void add(Mark& mark, std::uint32_t slot) {
    mark = hot_;
    if (tracking_) dirty_.push_back(slot);
  }
  /// A live entry is about to change.
  void dirty(Mark& mark, std::uint32_t slot) {
    if ((mark & kEpoch) != (hot_ & kEpoch)) dirty_.push_back(slot);
    renew(mark);
  }
  /// The same with an entry, old or new, that the next snapshot finds by itself.
  void renew(Mark& mark) const { mark = hot_ | (mark & kStored); }
  /// A live entry comes from a snapshot.
  void restored(Mark& mark) const {
    if (tracking_) mark |= kStored;
  }
  /// The snapshot in progress needs the entry no more.
  void written(Mark& mark) const {
    const std::uint8_t epoch = mark & kEpoch;
    mark = static_cast<Mark>(kLive | kStored | (hot_ & kParity) | (epoch == (hot_ & kEpoch) ? epoch : 0));
  }

  /// For a table that goes to disk. The next snapshot must be full.
  void begin_tracking() { tracking_ = true; }

  /// As long as it lives, entries that are made are clean and stored.
  class Loading {
   public:
    explicit Loading(SnapshotMarks& marks) : marks_(marks), hot_(marks.hot_) {
      marks_.tracking_ = false;
      marks_.hot_ = static_cast<Mark>(kLive | kStored | (hot_ & kParity));
    }
    ~Loading() {
      marks_.tracking_ = true;
      marks_.hot_ = hot_;
    }
    Loading(const Loading&) = delete;
    Loading& operator=(const Loading&) = delete;

   private:
    SnapshotMarks& marks_;
    Mark hot_;
  };

  /// Begins a snapshot of a table that has so many slots.
  void freeze(SnapshotMode mode, std::uint32_t slots);
  bool writing() const { return writing_; }
  bool left() const { return cursor_ < (full_ ? limit_ : static_cast<std::uint32_t>(frozen_.size())); }
  std::uint32_t next() { return full_ ? cursor_++ : frozen_[cursor_++]; }
  /// The slot that next() returns after `distance` further calls, or its last one. Requires left().
  std::uint32_t upcoming(std::uint32_t distance) const {
    return full_ ? std::min(cursor_ + distance, limit_ - 1) : frozen_[std::min<std::size_t>(cursor_ + distance, frozen_.size() - 1)];
  }
  void finish() { writing_ = false; }
  /// Gives the snapshot up without looking at an entry. The next one must be full. `mark_of` gives the Mark& of a slot.
  template <class MarkOf>
  void discard(MarkOf mark_of) {
    while (left()) {
      Mark& mark = mark_of(next());
      if (pending(mark)) written(mark);
    }
    finish();
  }

  /// Back to no changes and no snapshot, for a table that has dropped all its entries. Keeps the memory.
  void clear();
  /// What it takes to know the changes since the last freeze.
  std::size_t changes_bytes() const { return dirty_.size() * sizeof(std::uint32_t); }
  std::size_t memory_bytes() const { return (dirty_.capacity() + frozen_.capacity()) * sizeof(std::uint32_t); }

 private:
  static constexpr std::uint8_t kEpoch = 3;  // 0 clean; 1 and 2 alternate, so that ^3 turns one into the other
  static constexpr std::uint8_t kParity = 4;
  static constexpr std::uint8_t kStored = 8;
  static constexpr std::uint8_t kLive = 128;

  bool tracking_;
  Mark hot_ = kLive | 1;  // the mark of an entry that needs nothing before a change, stored or not
  bool writing_ = false;
  bool full_ = false;
  std::uint32_t cursor_ = 0;  // into frozen_, or of a full snapshot the slot itself
  std::uint32_t limit_ = 0;   // of a full snapshot: the slots there were
  std::vector<std::uint32_t> dirty_;
  std::vector<std::uint32_t> frozen_;
};

}  // namespace weir
