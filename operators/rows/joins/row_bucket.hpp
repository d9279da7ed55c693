// Packed rows in arrival order, searchable by key and time. Adding a row is an append, and rows are freed only with the whole bucket. Rows
// are indexed lazily at the next search, so a side that is never probed pays for no index. The rows of a key are linked, newest first. A
// key with many rows gets them sorted by time, so that a range search costs only as much as it finds. Not thread-safe.
#pragma once

#include <cstdint>
#include <limits>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include <weir/base/page_allocator.hpp>
#include <weir/operators/ordered_rows.hpp>
#include <weir/rows/row_keys.hpp>
#include <weir/state/slot_index.hpp>

namespace weir::rows {

inline constexpr std::int64_t kEarliestTime = std::numeric_limits<std::int64_t>::min();
inline constexpr std::int64_t kLatestTime = std::numeric_limits<std::int64_t>::max();

/// In milliseconds of any clock, inclusive at both ends.
struct TimeRange {
  std::int64_t from = kEarliestTime;
  std::int64_t to = kLatestTime;
};

class RowBucket;

/// A candidate match: a stored row that has the key of a probe row. It borrows its bytes.
struct JoinMatch {
  std::string_view row;
  RowBucket* bucket = nullptr;  // null for a row of a RowTable
  std::uint32_t number = 0;     // the row's index in the bucket, or its slot in the table
  std::uint32_t probe = 0;      // the index of the probe row in its batch

  /// Identifies the stored row.
  std::pair<std::uint32_t, std::uintptr_t> place() const { return {number, reinterpret_cast<std::uintptr_t>(bucket)}; }
};
using JoinMatches = std::vector<JoinMatch>;

class RowBucket {
 public:
  /// The header of a row. The bytes of the key and of the row follow it.
  struct Row {
    std::int64_t time;
    std::uint32_t key_bytes;
    std::uint32_t row_bytes;
    std::uint32_t mark;  // for the owner's use; initially 0

    std::string_view key() const { return {reinterpret_cast<const char*>(this + 1), key_bytes}; }
    std::string_view row() const { return {reinterpret_cast<const char*>(this + 1) + key_bytes, row_bytes}; }
  };
  /// The mark of a row that searches must skip.
  static constexpr std::uint32_t kGone = 0xffffffff;

  std::uint32_t size() const { return static_cast<std::uint32_t>(rows_.size()); }
  Row& operator[](std::uint32_t number) const { return *rows_[number]; }
  std::uint64_t hash_of(std::uint32_t number) const { return hashes_[number]; }
  /// The minimum and maximum time of its rows.
  const TimeRange& times() const { return times_; }

  /// The row's address is stable.
  Row& add(const RowKey& key, std::int64_t time, std::string_view row);

  /// Call it before find(), with a few hundred keys that are about to be searched.
  void prepare(std::span<const RowKey> keys);
  /// Appends the key's rows within the range, as matches of row `probe`.
  void find(const RowKey& key, TimeRange range, std::uint32_t probe, JoinMatches& found);

  std::size_t memory_bytes() const;

 private:
  static constexpr std::uint32_t kNone = SlotIndex::kNone;
  static constexpr std::uint32_t kOrdered = 1U << 31U;  // index values from this one on refer to ordered_

  struct FreeBlock {
    std::size_t words;
    void operator()(std::uint64_t* block) const { PageAllocator<std::uint64_t>().deallocate(block, words); }
  };

  void add_block(std::size_t at_least);
  void index_new_rows();
  std::uint32_t put_in_order(std::uint64_t hash, std::uint32_t newest);

  std::vector<std::unique_ptr<std::uint64_t, FreeBlock>> blocks_;
  char* free_ = nullptr;  // the free space in the last block
  std::size_t free_bytes_ = 0;
  std::size_t block_bytes_ = 0;  // the total size of all blocks
  std::vector<Row*, PageAllocator<Row*>> rows_;
  std::vector<std::uint64_t, PageAllocator<std::uint64_t>> hashes_;
  TimeRange times_ = {kLatestTime, kEarliestTime};

  // For each indexed row, the next older row with the same key hash. Kept apart from the rows, so that following a chain does not load
  // them.
  std::vector<std::uint32_t, PageAllocator<std::uint32_t>> older_;
  SlotIndex newest_;  // by hash: the newest row, or the key's entry in ordered_
  std::vector<OrderedRows> ordered_;
  std::size_t ordered_rows_ = 0;
};

}  // namespace weir::rows
