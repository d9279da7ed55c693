#include <weir/rows/view_search.hpp>

#include <algorithm>
#include <bit>
#include <limits>
#include <map>
#include <utility>

#include <weir/base/hash.hpp>
#include <weir/rows/view_log.hpp>
#include <weir/rows/view_rows.hpp>

namespace weir::rows {
namespace {

constexpr std::size_t kMostViewIndexes = 4;  // of each kind; one costs up to 20 bytes per row, and a cache miss per change
constexpr Duration kUnusedIndexLife{600'000};
constexpr Slot kSlotsIndexedAtOnce = 65'536;   // a few milliseconds of the task's time
constexpr std::size_t kMostCandidates = 8192;  // each is a cache miss; beyond this a full scan is as fast
constexpr Int128 kLongestIndexedRange = 1024;  // a range of up to this many integers is looked up value by value

/// The hashes of the values that a column may have.
using ValueHashes = std::map<std::uint32_t, std::vector<std::uint64_t>>;

Int128 bound_of_test(const ColumnTest& test) {
  std::string_view value = test.values.at(0);
  return unpack_integer(value);
}

/// The inclusive bounds of a column of at most 64 bits. A test may have a value of a wider type.
struct IndexedRange {
  Int128 low = std::numeric_limits<std::int64_t>::min();
  Int128 high = std::numeric_limits<std::int64_t>::max();
};

void add_short_ranges(ValueHashes& wanted, const std::vector<ColumnTest>& tests, const Fields& fields) {
  using enum ColumnTest::Kind;
  std::map<std::uint32_t, IndexedRange> ranges;
  for (const ColumnTest& test : tests) {
    if (fields[test.column].type.storage() > Storage::Int64 || wanted.contains(test.column)) continue;
    auto& [low, high] = ranges[test.column];
    if (test.kind == Greater || test.kind == AtLeast) low = std::max(low, bound_of_test(test));
    if (test.kind == Less || test.kind == AtMost) high = std::min(high, bound_of_test(test));
  }
  for (const auto& [column, range] : ranges) {
    if (range.high > range.low + kLongestIndexedRange) continue;
    std::vector<std::uint64_t>& hashes = wanted[column];
    for (Int128 number = range.low; number <= range.high; ++number) {
      std::string value;
      pack_integer(number, value);
      hashes.push_back(hash_bytes(value));
    }
  }
}

/// Leaves out columns that would give too many combinations.
ValueHashes wanted_values(const std::vector<ColumnTest>& tests, const Fields& fields) {
  ValueHashes wanted;
  for (const ColumnTest& test : tests) {
    if (test.kind == ColumnTest::Kind::In) wanted.emplace(test.column, mapped(test.values, hash_bytes));
  }
  add_short_ranges(wanted, tests, fields);
  std::size_t combinations = 1;
  std::erase_if(wanted, [&](const auto& column) {
    if (combinations * column.second.size() > kMostCandidates) return true;
    combinations *= std::max<std::size_t>(column.second.size(), 1);
    return false;
  });
  return wanted;
}

std::vector<std::uint64_t> combined_hashes(const ValueHashes& wanted, const ColumnList& columns) {
  std::vector<std::uint64_t> hashes{0};
  for (const std::uint32_t column : columns) {
    for (const std::uint64_t before : std::exchange(hashes, {})) {
      for (const std::uint64_t value : wanted.at(column)) hashes.push_back(hash_join(before, value));
    }
  }
  return hashes;
}

}  // namespace

Candidates ViewIndexes::search(const std::vector<ColumnTest>& tests, ProcessingTime now) {
  const ValueHashes wanted = wanted_values(tests, fields_);
  Index* const index = wanted.empty() ? nullptr : index_for(map_keys(wanted), now);
  if (index == nullptr) return {};
  index->used = now;
  if (!build_on(*index)) return {Candidates::Kind::NotYet};
  std::vector<Slot> slots;
  for (const std::uint64_t hash : combined_hashes(wanted, index->columns)) {
    for (Slot slot = index->chain_of(hash); slot != kNoSlot; slot = index->links[slot].next) {
      if (slots.size() == kMostCandidates) return {};
      slots.push_back(slot);
    }
  }
  std::ranges::sort(slots);
  slots.erase(std::ranges::unique(slots).begin(), slots.end());
  return {Candidates::Kind::These, std::move(slots)};
}

SortedViewIndex* ViewIndexes::sorted_by(std::uint32_t column, ProcessingTime now) {
  auto found = sorted_.find(column);
  if (found == sorted_.end()) {
    if (sorted_.size() == kMostViewIndexes) {
      const auto oldest = std::ranges::min_element(sorted_, {}, [](const auto& entry) { return entry.second.used; });
      if (now - oldest->second.used <= kLongestQuery) return nullptr;
      sorted_.erase(oldest);
    }
    found = sorted_.emplace(column, Sorted{{table_, fields_, column}, now}).first;
  }
  found->second.used = now;
  return &found->second.index;
}

void ViewIndexes::drop_unused(ProcessingTime now) {
  std::erase_if(sorted_, [&](const auto& entry) { return now - entry.second.used > kUnusedIndexLife; });
  std::erase_if(indexes_, [&](const Index& index) { return now - index.used > kUnusedIndexLife; });
}

Slot& ViewIndexes::Index::chain_of_row(std::string_view row) {
  splitter.split(row);
  std::uint64_t hash = 0;
  for (const std::uint32_t column : columns) hash = hash_join(hash, hash_bytes(splitter[column]));
  return chain_of(hash);
}

/// If there is no room for another index, one that no running query can be using is replaced, or else one on fewer columns is used.
ViewIndexes::Index* ViewIndexes::index_for(const ColumnList& columns, ProcessingTime now) {
  if (const auto found = std::ranges::find(indexes_, columns, &Index::columns); found != indexes_.end()) return &*found;
  if (indexes_.size() == kMostViewIndexes) {
    const auto oldest = std::ranges::min_element(indexes_, {}, &Index::used);
    if (now - oldest->used > kLongestQuery) indexes_.erase(oldest);
  }
  if (indexes_.size() < kMostViewIndexes) return &indexes_.emplace_back(Index{columns, RowSplitter(fields_, columns.back() + 1)});
  const auto partial = std::ranges::find_if(indexes_, [&](const Index& index) { return std::ranges::includes(columns, index.columns); });
  return partial == indexes_.end() ? nullptr : &*partial;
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
    if (table_.is_live(slot) && !ViewLog::has_entry_in(table_, slot)) link(index, slot);
  }
  return index.links.size() == table_.slots();
}

void ViewIndexes::link(Index& index, Slot slot) {
  if (slot >= index.links.size()) return;
  Slot& first = index.chain_of_row(table_.key(slot).bytes);
  index.links[slot] = {kNoSlot, first};
  if (first != kNoSlot) index.links[first].previous = slot;
  first = slot;
}

void ViewIndexes::unlink(Index& index, Slot slot) {
  if (slot >= index.links.size()) return;
  const auto [previous, next] = index.links[slot];
  if (next != kNoSlot) index.links[next].previous = previous;
  if (previous != kNoSlot) index.links[previous].next = next;
  else index.chain_of_row(table_.key(slot).bytes) = next;
}

}  // namespace weir::rows
