#include <weir/rows/row_bucket.hpp>

#include <algorithm>
#include <array>
#include <new>
#include <utility>

#include <weir/rows/prefetch_bytes.hpp>

namespace weir::rows {
namespace {

constexpr std::size_t kSmallestBlockBytes = 1024;
constexpr std::size_t kLargeBlockBytes = 256 * 1024;  // allocating it is negligible compared with filling it
constexpr std::size_t kHugeBlockBytes = 2 << 20;      // a huge page: one fault instead of 512
constexpr std::size_t kHugeFromBytes = 8 << 20;       // a bucket of this size then wastes at most a fifth
constexpr std::size_t kLongestChain = 32;             // rows; a longer chain is more expensive to search than to keep sorted
constexpr std::uint32_t kIndexedAhead = 16;           // the prefetch distance for index entries, in rows
constexpr std::size_t kFilledAheadBytes = 2048;       // the prefetch distance for the memory of new rows
constexpr std::size_t kCachedKeys = 1 << 13;          // an index of this size is in the cache anyway

}  // namespace

RowBucket::Row& RowBucket::add(const RowKey& key, std::int64_t time, std::string_view row) {
  WEIR_CHECK(size() < kOrdered, "a side of a join has too many rows in one task:", size());
  const std::size_t bytes = (sizeof(Row) + key.bytes.size() + row.size() + alignof(Row) - 1) & ~(alignof(Row) - 1);
  if (bytes > free_bytes_) [[unlikely]]
    add_block(bytes);
  Row* const made = new (free_) Row{time, static_cast<std::uint32_t>(key.bytes.size()), static_cast<std::uint32_t>(row.size()), 0};
  key.bytes.copy(free_ + sizeof(Row), key.bytes.size());
  row.copy(free_ + sizeof(Row) + key.bytes.size(), row.size());
  free_ += bytes;
  prefetch_bytes({free_ + std::min(kFilledAheadBytes, free_bytes_ - bytes), bytes});
  free_bytes_ -= bytes;
  rows_.push_back(made);
  hashes_.push_back(key.hash);
  times_ = {std::min(times_.from, time), std::max(times_.to, time)};
  return *made;
}

void RowBucket::add_block(std::size_t at_least) {
  const std::size_t typical =
      block_bytes_ >= kHugeFromBytes ? kHugeBlockBytes : std::clamp(block_bytes_, kSmallestBlockBytes, kLargeBlockBytes);
  free_bytes_ = std::max(at_least, typical);
  const std::size_t words = free_bytes_ / sizeof(std::uint64_t);  // row sizes are multiples of a word
  std::unique_ptr<std::uint64_t, FreeBlock> block(PageAllocator<std::uint64_t>().allocate(words), {words});
  free_ = reinterpret_cast<char*>(blocks_.emplace_back(std::move(block)).get());
  block_bytes_ += free_bytes_;
}

void RowBucket::index_new_rows() {
  auto number = static_cast<std::uint32_t>(older_.size());
  older_.resize(size(), kNone);
  for (; number < size(); ++number) {
    if (number + kIndexedAhead < size()) newest_.prefetch(hashes_[number + kIndexedAhead]);
    std::uint32_t& newest = newest_.noted(hashes_[number], number);
    if (newest >= kOrdered) {
      ordered_[newest - kOrdered].add({rows_[number]->time}, number);
      ++ordered_rows_;
    } else if (newest != number) {
      older_[number] = std::exchange(newest, number);
    }
  }
}

void RowBucket::prepare(std::span<const RowKey> keys) {
  index_new_rows();
  if (newest_.size() < kCachedKeys) return;
  for (const RowKey& key : keys) newest_.prefetch(key.hash);
  for (const RowKey& key : keys) {
    if (const std::uint32_t number = newest_.guess(key.hash); number < kOrdered) {
      __builtin_prefetch(rows_[number]);
      __builtin_prefetch(&older_[number]);
    }
  }
}

void RowBucket::find(const RowKey& key, TimeRange range, std::uint32_t probe, JoinMatches& found) {
  if (range.to < times_.from || range.from > times_.to) return;
  std::uint32_t newest = newest_.find(key.hash, [](std::uint32_t) { return true; });
  if (newest == kNone) return;
  const auto consider = [&](std::uint32_t number) {
    const Row& row = *rows_[number];
    if (row.time >= range.from && row.time <= range.to && row.mark != kGone && row.key() == key.bytes)
      found.push_back({row.row(), this, number, probe});
  };
  if (newest < kOrdered) {
    std::array<std::uint32_t, kLongestChain> chain;
    std::size_t length = 0;
    std::uint32_t number = newest;
    for (; number != kNone && length < chain.size(); number = older_[number]) {
      __builtin_prefetch(rows_[number]);
      chain[length++] = number;
    }
    if (number == kNone) {
      while (length > 0) consider(chain[--length]);
      return;
    }
    newest = put_in_order(key.hash, newest);
  }
  ordered_[newest - kOrdered].for_range({range.from}, {range.to}, consider);
}

/// Converts a key's chain to a sorted list, and returns its new index value.
std::uint32_t RowBucket::put_in_order(std::uint64_t hash, std::uint32_t newest) {
  std::vector<std::uint32_t> chain;
  for (std::uint32_t number = newest; number != kNone; number = older_[number]) {
    __builtin_prefetch(rows_[number]);
    chain.push_back(number);
  }
  OrderedRows& ordered = ordered_.emplace_back();
  for (auto number = chain.rbegin(); number != chain.rend(); ++number) ordered.add({rows_[*number]->time}, *number);
  ordered_rows_ += chain.size();
  return newest_.noted(hash, newest) = kOrdered + static_cast<std::uint32_t>(ordered_.size() - 1);
}

std::size_t RowBucket::memory_bytes() const {
  constexpr std::size_t kTwoWords = 2 * sizeof(std::uint64_t);  // a row's address and hash, or its entry in a sorted list
  return block_bytes_ + (rows_.capacity() + ordered_rows_) * kTwoWords + older_.capacity() * sizeof(std::uint32_t) + newest_.memory_bytes();
}

}  // namespace weir::rows
