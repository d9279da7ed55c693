// The snapshot marks of a table whose entries have no room for them: an array with one mark for each slot. The rules, and what
// each function means, are in snapshot_marks.hpp. A value; one thread.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include <weir/state/snapshot_marks.hpp>

namespace weir {

class SlotMarks {
 public:
  using Tracking = SnapshotMarks::Tracking;

  explicit SlotMarks(Tracking tracking) : rules_(tracking) {}

  std::uint32_t size() const { return static_cast<std::uint32_t>(marks_.size()); }
  bool tracking() const { return rules_.tracking(); }
  bool live(std::uint32_t slot) const { return SnapshotMarks::live(marks_[slot]); }
  bool stored(std::uint32_t slot) const { return SnapshotMarks::stored(marks_[slot]); }
  bool clean(std::uint32_t slot) const { return SnapshotMarks::clean(marks_[slot]); }
  bool settled(std::uint32_t slot) const { return rules_.settled(marks_[slot]); }
  bool pending(std::uint32_t slot) const { return rules_.pending(marks_[slot]); }

  SnapshotMarks& rules() { return rules_; }

  /// Appends an empty slot.
  std::uint32_t append() {
    marks_.push_back(0);
    return size() - 1;
  }
  void add(std::uint32_t slot) { rules_.add(marks_[slot], slot); }
  void dirty(std::uint32_t slot) { rules_.dirty(marks_[slot], slot); }
  void restored(std::uint32_t slot) { rules_.restored(marks_[slot]); }
  void written(std::uint32_t slot) { rules_.written(marks_[slot]); }
  void remove(std::uint32_t slot) { marks_[slot] = 0; }
  void remove(std::uint32_t first, std::uint32_t count) { std::fill_n(marks_.begin() + first, count, Mark{0}); }

  void freeze(SnapshotMode mode) { rules_.freeze(mode, size()); }
  bool writing() const { return rules_.writing(); }
  bool left() const { return rules_.left(); }
  std::uint32_t next() { return rules_.next(); }
  void finish() { rules_.finish(); }
  void discard() {
    rules_.discard([this](std::uint32_t slot) -> Mark& { return marks_[slot]; });
  }

  /// Removes all slots and any snapshot in progress.
  void clear() {
    marks_.clear();
    rules_.clear();
  }
  std::size_t memory_bytes() const { return marks_.capacity() + rules_.memory_bytes(); }

 private:
  std::vector<Mark> marks_;  // declared first, to be adjacent to the bytes of rules_ that every change reads
  SnapshotMarks rules_;
};

}  // namespace weir
