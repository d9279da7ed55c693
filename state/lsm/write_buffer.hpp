// The newest changes of a store, in memory until they are written as a run. Reads find them by hash. They are sorted only when a cursor
// asks, and then only those that came since the last one did.
//
// One thread changes it. Once nothing is added any more, any thread may read it.
#pragma once

#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include <weir/state/change_cursor.hpp>
#include <weir/state/key_read.hpp>
#include <weir/state/slot_index.hpp>

namespace weir::lsm {

class WriteBuffer {
 public:
  /// Is not seen before commit().
  void add(const Changed& changed);
  void commit();
  bool is_committed() const { return committed_ == slots_.size(); }
  /// With what finding and sorting take.
  std::uint64_t memory_bytes() const { return memory_bytes_; }

  void read(std::span<KeyRead> reads) const;
  /// Adds cursors, the newest first, over what is committed now. They borrow the buffer.
  void add_cursors(std::string_view first, std::vector<std::unique_ptr<ChangeCursor>>& cursors) const;

 private:
  class Cursor;
  struct Slot {
    std::string_view bytes;
    std::uint32_t older = SlotIndex::kNone;  // of the same half of a hash
  };
  struct Place {
    std::uint64_t head = 0;
    std::string_view bytes;
  };
  using Sorted = std::shared_ptr<const std::vector<Place>>;  // by the buffer and by cursors

  static bool comes_before(const Place& one, const Place& other);
  void sort_newest() const;

  std::vector<std::string> blocks_;  // which never move their bytes
  std::vector<Slot> slots_;
  std::size_t committed_ = 0;  // slots
  SlotIndex newest_;
  std::uint64_t memory_bytes_ = 0;

  mutable std::mutex sorting_;
  mutable std::vector<Sorted> parts_;  // the oldest first; each has less than half the places of the one before
  mutable std::size_t sorted_ = 0;     // slots
};

}  // namespace weir::lsm
