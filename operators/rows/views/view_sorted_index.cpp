#include <weir/rows/view_sorted_index.hpp>

#include <algorithm>

#include <weir/rows/view_order.hpp>

namespace weir::rows {
namespace {

constexpr std::size_t kVisitsWorthSorting = std::size_t{3} * SortedViewIndex::kBlockSlots;
constexpr std::size_t kMostAddedSlots = SortedViewIndex::kBlockSlots / 4;  // visiting more in random order is no faster than a scan

}  // namespace

std::span<const SortedViewIndex::Entry> SortedViewIndex::Block::between(std::uint64_t low, std::uint64_t high) const {
  const auto first = std::ranges::lower_bound(entries, low, {}, &Entry::key);
  return {first, std::ranges::upper_bound(first, entries.end(), high, {}, &Entry::key)};
}

SortedViewIndex::SortedViewIndex(const RowTable& table, const Fields& fields, std::uint32_t column)
    : table_(table), column_(column), storage_(fields[column].type.storage()), splitter_(fields, std::size_t{column} + 1) {}

void SortedViewIndex::add(Slot slot) {
  if (slot / kBlockSlots >= blocks_.size()) return;
  Block& block = blocks_[slot / kBlockSlots];
  if (!block.is_sorted() || block.is_added[slot % kBlockSlots]) return;
  block.is_added[slot % kBlockSlots] = true;
  block.added.push_back(slot);
  if (block.added.size() > kMostAddedSlots) block = {};
}

bool SortedViewIndex::prepare(Slot slot) {
  if (slot / kBlockSlots >= blocks_.size()) blocks_.resize(slot / kBlockSlots + 1);
  Block& block = blocks_[slot / kBlockSlots];
  block.unsorted_visits += block.is_sorted() ? block.added.size() : kBlockSlots;
  if (block.unsorted_visits < kVisitsWorthSorting) return false;
  const Slot first = slot - slot % kBlockSlots;
  const Slot size = std::min(table_.slots() - first, kBlockSlots);
  block = {};
  block.entries.reserve(size);
  for (Slot next = first; next < first + size; ++next) {
    if (!table_.is_live(next)) continue;
    splitter_.split(table_.key(next).bytes);
    block.entries.push_back({abbreviated_key(splitter_[column_], storage_), next});
  }
  std::ranges::sort(block.entries, {}, &Entry::key);
  block.is_added.resize(kBlockSlots);
  return true;
}

}  // namespace weir::rows
