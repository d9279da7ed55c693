#include <weir/state/resident_pages.hpp>

#include <utility>

namespace weir {
namespace {

// A large page stays resident for one access to other pages per kBytesPerUse of its size, which amortizes the cost of reloading it.
// Otherwise every batch would reload it, and a slow task, whose batches are small, would pay that for each row.
constexpr std::uint32_t kLargePageBytes = 4 * 1024;
constexpr std::uint32_t kBytesPerUse = 16;

}  // namespace

std::uint32_t ResidentPages::add(PageId id) {
  if (free_.empty()) {
    free_.push_back(slots());
    pages_.emplace_back();
  }
  const std::uint32_t slot = free_.back();
  free_.pop_back();
  pages_[slot] = {.id = id, .used_at = uses_, .is_live = true};
  index_.insert(id, slot);
  return slot;
}

void ResidentPages::remove(std::uint32_t slot) {
  index_.erase(pages_[slot].id, slot);
  pages_[slot] = {};
  free_.push_back(slot);
}

std::uint32_t ResidentPages::advance() {
  hand_ = hand_ + 1 < slots() ? hand_ + 1 : 0;
  Page& page = pages_[hand_];
  return !page.is_live || std::exchange(page.is_used, false) ? kNone : hand_;
}

bool ResidentPages::is_worth_keeping(std::uint32_t slot, std::size_t bytes) const {
  return bytes >= kLargePageBytes && uses_ - pages_[slot].used_at < bytes / kBytesPerUse;
}

}  // namespace weir
