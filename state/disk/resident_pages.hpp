// Which pages of a table are in memory, empty ones too, and which of them should leave next: a clock whose hand passes over all, and gives a
// page that was used since its last visit another round (Corbató, 1968). A value; one thread.
#pragma once

#include <cstdint>
#include <vector>

#include <weir/base/page_allocator.hpp>
#include <weir/state/hot_table.hpp>
#include <weir/state/slot_index.hpp>

namespace weir {

class ResidentPages {
 public:
  static constexpr std::uint32_t kNone = SlotIndex::kNone;

  struct Page {
    // What the store has: nothing, what may be several rows, or else one row whose key has this fingerprint.
    static constexpr std::uint64_t kEmpty = 0;
    static constexpr std::uint64_t kSeveral = 1;

    PageId id = 0;
    std::uint64_t stored = kEmpty;
    std::uint32_t stored_bytes = 0;  // at the most, of several rows
    std::uint32_t used_at = 0;       // a count of uses of any page
    std::uint32_t pinned_in = 0;     // it stays until the flush with this number has begun
    bool is_used = false;
    bool is_live = false;
  };

  std::size_t size() const { return index_.size(); }
  std::uint32_t slots() const { return static_cast<std::uint32_t>(pages_.size()); }
  Page& operator[](std::uint32_t slot) { return pages_[slot]; }

  std::uint32_t find(PageId id) const {
    return index_.find(id, [&](std::uint32_t slot) { return pages_[slot].id == id; });
  }
  /// Start to load what find() will read: first the one, later the other.
  [[gnu::always_inline]] void prefetch_index(PageId id) const { index_.prefetch(id); }
  [[gnu::always_inline]] void prefetch_page(PageId id) const {
    if (const std::uint32_t slot = index_.guess(id); slot != kNone) __builtin_prefetch(&pages_[slot], 1);
  }

  /// Of a page that is not there.
  std::uint32_t add(PageId id);
  void remove(std::uint32_t slot);
  void use(std::uint32_t slot) {
    pages_[slot].is_used = true;
    pages_[slot].used_at = ++uses_;
  }

  /// Moves the hand by one. Returns the slot there if its page may leave, and otherwise kNone. There must be slots.
  std::uint32_t advance();
  /// Whether a page of so many bytes was used too lately for what it costs to load again.
  bool is_worth_keeping(std::uint32_t slot, std::size_t bytes) const;

 private:
  SlotIndex index_;
  std::vector<Page, PageAllocator<Page>> pages_;
  std::vector<std::uint32_t> free_;
  std::uint32_t hand_ = 0;
  std::uint32_t uses_ = 0;
};

}  // namespace weir
