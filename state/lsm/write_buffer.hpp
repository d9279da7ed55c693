// The memtable: holds a store's newest changes until they are flushed as a run. Reads use a hash index. Changes are sorted only when a
// cursor is requested, and then only those that were added since the previous request.
//
// One thread writes. Once the buffer is sealed, any thread may read it.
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
  /// The change becomes visible at commit().
  void add(const ChangeEntry& entry);
  void commit();
  bool is_committed() const { return committed_ == slots_.size(); }
  /// Includes the memory for the index and for sorting.
  std::uint64_t memory_bytes() const { return memory_bytes_; }

  void read(std::span<KeyRead> reads) const;
  /// Appends cursors over the committed changes, newest first. The cursors borrow the buffer, and may pass the range's end.
  void add_cursors(const KeyRange& range, std::vector<std::unique_ptr<ChangeCursor>>& cursors) const;

  /// Counts the outdated changes that a scan of the store has passed. Only the writing thread may call these two functions.
  void note_skipped(std::uint64_t changes) const { skipped_ += changes; }
  /// The buffer keeps every change, so a range that is often rewritten and scanned gets slower until a flush drops the outdated ones. This
  /// returns true once skipping them has cost as much as that flush.
  bool slows_scans() const;

 private:
  class Cursor;
  struct Slot {
    std::string_view bytes;
    std::uint32_t older = SlotIndex::kNone;  // the previous slot with the same 32-bit hash
  };
  struct SortKey {
    std::uint64_t head = 0;
    std::string_view bytes;
  };
  using Sorted = std::shared_ptr<const std::vector<SortKey>>;  // shared by the buffer and its cursors

  static bool comes_before(const SortKey& one, const SortKey& other);
  void sort_newest() const;

  std::vector<std::string> blocks_;  // never reallocated, so views into them stay valid
  std::vector<Slot> slots_;
  std::size_t committed_ = 0;  // slots
  SlotIndex newest_;
  std::uint64_t memory_bytes_ = 0;
  mutable std::uint64_t skipped_ = 0;

  mutable std::mutex sorting_;
  mutable std::vector<Sorted> parts_;  // oldest first; each is less than half as long as the previous one
  mutable std::size_t sorted_ = 0;     // slots
};

}  // namespace weir::lsm
