#include <weir/rows/view_search.hpp>

#include <algorithm>
#include <bit>

#include <weir/base/hash.hpp>

namespace weir::rows {
namespace {

constexpr std::size_t kMostViewIndexes = 4;  // each costs up to 20 bytes per row, and a cache miss per change
constexpr Duration kUnusedIndexLife{600'000};
constexpr Slot kSlotsIndexedAtOnce = 65'536;   // a few milliseconds of the task's time
constexpr std::size_t kMostCandidates = 8192;  // each is a cache miss; beyond this a full scan is as fast

std::string_view packed_value_at(std::string_view row, const Fields& fields, std::uint32_t column) {
  for (std::uint32_t before = 0; before < column; ++before) take_value(row, fields[before].type);
  return take_value(row, fields[column].type);
}

}  // namespace

ViewFilter::ViewFilter(std::string_view bytes, const Fields& fields) : fields_(&fields) {
  while (!bytes.empty()) {
    Wanted& wanted = wanted_.emplace_back(Wanted{static_cast<std::uint32_t>(unpack_integer(bytes))});
    if (wanted.column >= fields.size()) throw Failure("a query asks for a column that the view does not have");
    for (Int128 left = unpack_integer(bytes); left > 0; --left) wanted.values.push_back(take_value(bytes, fields[wanted.column].type));
    std::ranges::sort(wanted.values);
  }
}

bool ViewFilter::passes(std::string_view row) const {
  return std::ranges::all_of(wanted_, [&](const Wanted& wanted) {
    return std::ranges::binary_search(wanted.values, packed_value_at(row, *fields_, wanted.column));
  });
}

Candidates ViewIndexes::search(const ViewFilter& filter, ProcessingTime now) {
  for (const auto& [column, values] : filter.wanted()) {
    Index* const index = index_of(column);
    if (index == nullptr) continue;
    index->used = now;
    if (!build_on(*index)) return {Candidates::Kind::NotYet};
    std::vector<Slot> slots;
    for (const std::string_view value : values) {
      for (Slot slot = index->chain_of(value); slot != kNoSlot && slots.size() < kMostCandidates; slot = index->links[slot].next) {
        slots.push_back(slot);
      }
    }
    if (slots.size() == kMostCandidates) continue;
    std::ranges::sort(slots);
    slots.erase(std::ranges::unique(slots).begin(), slots.end());
    return {Candidates::Kind::These, std::move(slots)};
  }
  return {};
}

void ViewIndexes::drop_unused(ProcessingTime now) {
  std::erase_if(indexes_, [&](const Index& index) { return now - index.used > kUnusedIndexLife; });
}

Slot& ViewIndexes::Index::chain_of(std::string_view value) { return chains[hash_bytes(value) & (chains.size() - 1)]; }

ViewIndexes::Index* ViewIndexes::index_of(std::uint32_t column) {
  if (const auto found = std::ranges::find(indexes_, column, &Index::column); found != indexes_.end()) return &*found;
  return indexes_.size() < kMostViewIndexes ? &indexes_.emplace_back(Index{column}) : nullptr;
}

bool ViewIndexes::build_on(Index& index) {
  if (table_.slots() >= 2 * index.chains.size()) {
    index.chains.assign(std::bit_ceil(std::size_t{table_.slots()}), kNoSlot);
    index.links.clear();
    index.links.reserve(table_.slots());
  }
  const auto first = static_cast<Slot>(index.links.size());
  index.links.resize(first + std::min(table_.slots() - first, kSlotsIndexedAtOnce));
  for (Slot slot = first; slot < index.links.size(); ++slot) {
    if (table_.is_live(slot)) link(index, slot);
  }
  return index.links.size() == table_.slots();
}

void ViewIndexes::link(Index& index, Slot slot) {
  if (slot >= index.links.size()) return;
  Slot& first = index.chain_of(packed_value_at(table_.key(slot).bytes, fields_, index.column));
  index.links[slot] = {kNoSlot, first};
  if (first != kNoSlot) index.links[first].previous = slot;
  first = slot;
}

void ViewIndexes::unlink(Index& index, Slot slot) {
  if (slot >= index.links.size()) return;
  const auto [previous, next] = index.links[slot];
  if (next != kNoSlot) index.links[next].previous = previous;
  if (previous != kNoSlot) index.links[previous].next = next;
  else index.chain_of(packed_value_at(table_.key(slot).bytes, fields_, index.column)) = next;
}

}  // namespace weir::rows
