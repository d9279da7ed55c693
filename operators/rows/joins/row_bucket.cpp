#include <weir/rows/row_bucket.hpp>

#include <algorithm>
#include <cstring>
#include <new>
#include <utility>

namespace weir::rows {
namespace {

constexpr std::size_t kSmallestBlockBytes = 1024;
constexpr std::size_t kLargestBlockBytes = 256 * 1024;  // allocating costs nothing beside filling it
constexpr std::size_t kLongestChain = 32;               // rows: a longer search costs more than it does to have them in order
constexpr std::uint32_t kIndexedAhead = 16;             // rows whose places in the index are on their way to the cache
constexpr std::size_t kCachedKeys = 1 << 13;            // an index of so many is in the cache anyway

}  // namespace

RowBucket::Row& RowBucket::add(const RowKey& key, std::int64_t time, std::string_view row) {
  WEIR_CHECK(size() < kOrdered, "a side of a join has too many rows in one task:", size());
  const std::size_t bytes = (sizeof(Row) + key.bytes.size() + row.size() + alignof(Row) - 1) & ~(alignof(Row) - 1);
  if (bytes > free_bytes_) [[unlikely]]
    add_block(bytes);
  Row* const made = new (free_) Row{time, static_cast<std::uint32_t>(key.bytes.size()), static_cast<std::uint32_t>(row.size()), 0, kNone};
  std::ranges::copy(row, std::ranges::copy(key.bytes, free_ + sizeof(Row)).out);
  free_ += bytes;
  free_bytes_ -= bytes;
  rows_.push_back(made);
  hashes_.push_back(key.hash);
  times_ = {std::min(times_.from, time), std::max(times_.to, time)};
  return *made;
}

void RowBucket::add_block(std::size_t at_least) {
  free_bytes_ = std::max(at_least, std::clamp(block_bytes_, kSmallestBlockBytes, kLargestBlockBytes));
  free_ = blocks_.emplace_back(std::make_unique_for_overwrite<char[]>(free_bytes_)).get();
  block_bytes_ += free_bytes_;
}

void RowBucket::index_new_rows() {
  for (; indexed_ < size(); ++indexed_) {
    if (indexed_ + kIndexedAhead < size()) newest_.prefetch(hashes_[indexed_ + kIndexedAhead]);
    std::uint32_t& newest = newest_.noted(hashes_[indexed_], indexed_);
    if (newest >= kOrdered) {
      ordered_[newest - kOrdered].add({rows_[indexed_]->time}, indexed_);
      ++ordered_rows_;
    } else if (newest != indexed_) {
      rows_[indexed_]->older = std::exchange(newest, indexed_);
    }
  }
}

void RowBucket::prepare(std::span<const RowKey> keys) {
  index_new_rows();
  if (newest_.size() < kCachedKeys) return;
  for (const RowKey& key : keys) newest_.prefetch(key.hash);
  for (const RowKey& key : keys) {
    if (const std::uint32_t number = newest_.guess(key.hash); number < kOrdered) __builtin_prefetch(rows_[number]);
  }
}

void RowBucket::find(const RowKey& key, TimeRange range, std::uint32_t probe, Partners& found) {
  if (range.to < times_.from || range.from > times_.to) return;
  std::uint32_t newest = newest_.find(key.hash, [](std::uint32_t) { return true; });
  if (newest == kNone) return;
  const auto consider = [&](std::uint32_t number) {
    const Row& row = *rows_[number];
    if (row.time >= range.from && row.time <= range.to && row.mark != kGone && row.key() == key.bytes)
      found.push_back({row.row(), this, number, probe});
  };
  if (newest < kOrdered) {
    const std::size_t first = found.size();
    std::uint32_t number = newest;
    for (std::size_t steps = 0; number != kNone && steps < kLongestChain; ++steps, number = rows_[number]->older) consider(number);
    if (number == kNone) return std::reverse(found.begin() + static_cast<std::ptrdiff_t>(first), found.end());
    found.resize(first);
    newest = put_in_order(key.hash, newest);
  }
  ordered_[newest - kOrdered].for_range({range.from}, {range.to}, consider);
}

/// Returns what the index has from now on.
std::uint32_t RowBucket::put_in_order(std::uint64_t hash, std::uint32_t newest) {
  std::vector<std::uint32_t> chain;
  for (std::uint32_t number = newest; number != kNone; number = rows_[number]->older) chain.push_back(number);
  OrderedRows& ordered = ordered_.emplace_back();
  for (auto number = chain.rbegin(); number != chain.rend(); ++number) ordered.add({rows_[*number]->time}, *number);
  ordered_rows_ += chain.size();
  return newest_.noted(hash, newest) = kOrdered + static_cast<std::uint32_t>(ordered_.size() - 1);
}

std::size_t RowBucket::memory_bytes() const {
  constexpr std::size_t kTwoWords = 2 * sizeof(std::uint64_t);  // a row's address and hash, or its place in an order
  return block_bytes_ + (rows_.capacity() + ordered_rows_) * kTwoWords + newest_.memory_bytes();
}

}  // namespace weir::rows
