// What a snapshot needs to know of an entry, as a mark that lies beside the entry: the rules of slot_marks.hpp for tables that
// have their entries in the rows of keys.
//
//   mark := live stored parity epoch     stored: some snapshot has it; parity: written by the last full pass;
//                                        epoch: dirty in epoch 1 or 2, or clean. 0: there is no entry
//
//   before a change: if (!settled(mark)) { if (pending(mark)) write it out; dirty(mark, slot); }
//   a snapshot:      freeze (left: next, and if that is pending write it out)* finish
//   written out:     written(mark)
//
// Knows rows by the numbers of their slots. A value; one thread.
#pragma once

#include <cstdint>
#include <vector>

#include <weir/base/check.hpp>
#include <weir/state/operator_state.hpp>

namespace weir {

using Mark = std::uint8_t;

class SnapshotMarks {
 public:
  /// Without checkpoints, changes are not recorded.
  explicit SnapshotMarks(const StateScope& scope) : tracking_(scope.checkpointed) {}

  static bool live(Mark mark) { return (mark & kLive) != 0; }
  /// Whether a snapshot has been given the entry, so that the next one must say when it is erased.
  static bool stored(Mark mark) { return (mark & kStored) != 0; }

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

  /// Begins a snapshot of a table that has so many slots.
  void freeze(SnapshotMode mode, std::uint32_t slots) {
    WEIR_CHECK(tracking_, "state without checkpoints was frozen");
    WEIR_CHECK(!writing_, "state was frozen before its last snapshot was written");
    writing_ = true;
    full_ = mode == SnapshotMode::Full;
    frozen_.swap(dirty_);
    dirty_.clear();
    hot_ ^= kEpoch;
    if (full_) {
      frozen_.clear();
      hot_ ^= kParity;
      limit_ = slots;
    }
    cursor_ = 0;
  }
  bool writing() const { return writing_; }
  bool left() const { return cursor_ < (full_ ? limit_ : static_cast<std::uint32_t>(frozen_.size())); }
  std::uint32_t next() { return full_ ? cursor_++ : frozen_[cursor_++]; }
  void finish() { writing_ = false; }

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
