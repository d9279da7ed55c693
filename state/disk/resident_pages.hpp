// Tracks which pages of a table are in memory, including empty ones, and selects pages to evict with the clock algorithm (Corbató, 1968): a
// hand visits all pages in turn, and skips a page that was used since the last visit. A value; single-threaded.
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
    // The page's contents in the store: kEmpty, kSeveral if it may have several rows, or the key fingerprint of its only row.
    static constexpr std::uint64_t kEmpty = 0;
    static constexpr std::uint64_t kSeveral = 1;

    PageId id = 0;
    std::uint64_t stored = kEmpty;
    std::uint32_t stored_bytes = 0;  // an upper bound, if the page has several rows
    std::uint32_t used_at = 0;       // the value of uses_ at the last access
    std::uint32_t pinned_in = 0;     // not evictable until the flush with this number has begun
    bool is_used = false;
    bool is_live = false;
  };

  std::size_t size() const { return index_.size(); }
  std::uint32_t slots() const { return static_cast<std::uint32_t>(pages_.size()); }
  Page& operator[](std::uint32_t slot) { return pages_[slot]; }

  std::uint32_t find(PageId id) const {
    return index_.find(id, [&](std::uint32_t slot) { return pages_[slot].id == id; });
  }
  /// Prefetch the memory that find() reads. Call prefetch_index() first, and prefetch_page() some time later.
  [[gnu::always_inline]] void prefetch_index(PageId id) const { index_.prefetch(id); }
  [[gnu::always_inline]] void prefetch_page(PageId id) const {
    if (const std::uint32_t slot = index_.guess(id); slot != kNone) __builtin_prefetch(&pages_[slot], 1);
  }

  /// The page must not be resident yet.
  std::uint32_t add(PageId id);
  void remove(std::uint32_t slot);
  void use(std::uint32_t slot) {
    pages_[slot].is_used = true;
    pages_[slot].used_at = ++uses_;
  }

  /// Advances the hand by one slot. Returns that slot if its page can be evicted, and kNone otherwise. Requires slots() > 0.
  std::uint32_t advance();
  /// True if the page was used too recently to evict, given the cost of reloading `bytes`.
  bool is_worth_keeping(std::uint32_t slot, std::size_t bytes) const;

 private:
  SlotIndex index_;
  std::vector<Page, PageAllocator<Page>> pages_;
  std::vector<std::uint32_t> free_;
  std::uint32_t hand_ = 0;
  std::uint32_t uses_ = 0;
};

}  // namespace weir
