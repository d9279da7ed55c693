#include <weir/state/due_index.hpp>

#include <limits>
#include <utility>

#include <weir/state/big_endian.hpp>

namespace weir {
namespace {

constexpr char kDuePrefix = 'd';
constexpr std::uint64_t kSignBit = std::uint64_t{1} << 63;

}  // namespace

DueIndex::DueIndex(KeyValueStore& store) : store_(store) {
  for (const DueLane lane : {DueLane::First, DueLane::Second}) {
    next_[static_cast<std::size_t>(lane)] = next_of(*scan_from({lane, {std::numeric_limits<std::int64_t>::min(), 0}, 0}));
  }
}

std::string DueIndex::key_of(const Entry& entry) {
  std::string key{kDuePrefix, static_cast<char>(entry.lane)};
  for (const std::uint64_t number : {static_cast<std::uint64_t>(entry.at.time) ^ kSignBit, entry.at.order, entry.page})
    append_big_endian(key, number);
  return key;
}

std::unique_ptr<StoreScan> DueIndex::scan_from(const Entry& first) {
  return store_.scan(key_of(first), {kDuePrefix, static_cast<char>(static_cast<int>(first.lane) + 1)});
}

std::optional<DueIndex::Entry> DueIndex::next_of(StoreScan& scan) {
  const auto found = scan.next();
  if (!found) return std::nullopt;
  Entry entry{static_cast<DueLane>(found->key[1]), {}, 0};
  std::string_view numbers = found->key.substr(2);
  entry.at.time = static_cast<std::int64_t>(take_big_endian<std::uint64_t>(numbers) ^ kSignBit);
  entry.at.order = take_big_endian<std::uint64_t>(numbers);
  entry.page = take_big_endian<std::uint64_t>(numbers);
  return entry;
}

void DueIndex::add(DueLane lane, DueAt at, PageId page) {
  const Entry entry{lane, at, page};
  store_.change(KeyValueStore::Change::Put, key_of(entry), "!");
  std::optional<Entry>& next = next_[static_cast<std::size_t>(lane)];
  if (!next || entry < *next) next = entry;
}

void DueIndex::erase(DueLane lane, DueAt at, PageId page) { store_.change(KeyValueStore::Change::Erase, key_of({lane, at, page}), {}); }

std::optional<DueAt> DueIndex::next(DueLane lane) const {
  const std::optional<Entry>& next = next_[static_cast<std::size_t>(lane)];
  return next ? std::optional(next->at) : std::nullopt;
}

std::vector<PageId> DueIndex::take(DueLane lane, std::int64_t until, std::size_t most) {
  std::optional<Entry>& next = next_[static_cast<std::size_t>(lane)];
  std::vector<PageId> pages;
  if (!next) return pages;
  const std::unique_ptr<StoreScan> scan = scan_from(*next);
  for (next = next_of(*scan); next && next->at.time <= until && pages.size() < most; next = next_of(*scan)) {
    pages.push_back(next->page);
    taken_.push_back(*next);
  }
  return pages;
}

std::vector<std::pair<DueLane, PageId>> DueIndex::erase_taken() {
  std::vector<std::pair<DueLane, PageId>> pages;
  for (const auto& [lane, at, page] : std::exchange(taken_, {})) {
    erase(lane, at, page);
    pages.emplace_back(lane, page);
  }
  return pages;
}

}  // namespace weir
