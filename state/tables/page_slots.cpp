#include <weir/state/page_slots.hpp>

namespace weir {

void PageSlots::add(std::uint64_t page, std::uint32_t slot) {
  if (slot >= links_.size()) links_.resize(std::size_t{slot} + 1);
  const std::uint32_t oldest = oldest_.noted(page, slot);
  const std::uint32_t newest = oldest == slot ? slot : links_[oldest].earlier;
  links_[slot] = {newest, oldest};
  links_[newest].later = slot;
  links_[oldest].earlier = slot;
}

void PageSlots::remove(std::uint64_t page, std::uint32_t slot) {
  const Links links = links_[slot];
  if (links.later == slot) return oldest_.erase(page, slot);
  links_[links.earlier].later = links.later;
  links_[links.later].earlier = links.earlier;
  if (std::uint32_t& oldest = oldest_.noted(page, slot); oldest == slot) oldest = links.later;
}

void PageSlots::find_all(std::uint64_t page, std::vector<std::uint32_t>& slots) const {
  slots.clear();
  const std::uint32_t oldest = oldest_.find(page, [](std::uint32_t) { return true; });
  for (std::uint32_t slot = oldest; slot != SlotIndex::kNone && (slots.empty() || slot != oldest); slot = links_[slot].later) {
    slots.push_back(slot);
  }
}

}  // namespace weir
