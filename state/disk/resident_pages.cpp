#include <weir/state/resident_pages.hpp>

#include <utility>

namespace weir {
namespace {

// A large page stays until others were used once for each few of its bytes. So loading it again and again costs each use little.
constexpr std::uint32_t kLargePageBytes = 64 * 1024;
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

std::uint32_t ResidentPages::advance(std::size_t spared_bytes) {
  hand_ = hand_ + 1 < slots() ? hand_ + 1 : 0;
  Page& page = pages_[hand_];
  if (!page.is_live || std::exchange(page.is_used, false)) return kNone;
  const bool is_spared = page.stored_bytes >= kLargePageBytes && page.stored_bytes >= spared_bytes;
  return is_spared && uses_ - page.used_at < page.stored_bytes / kBytesPerUse ? kNone : hand_;
}

}  // namespace weir
