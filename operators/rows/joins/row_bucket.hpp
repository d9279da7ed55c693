// Packed rows in order of arrival, found by key and time. Adding one is an append; rows go only with the whole bucket. Rows are indexed
// when the bucket is next searched, many at a time, so a side that nobody searches pays for no index. The rows of a key are linked,
// newest first. A key with many rows gets them in order of time, so that finding a few among many costs no more than they do.
// One thread.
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

/// In milliseconds of any clock, both ends included.
struct TimeRange {
  std::int64_t from = kEarliestTime;
  std::int64_t to = kLatestTime;
};

class RowBucket;

/// A stored row that has the key of a row that came. Borrows its bytes.
struct Partner {
  std::string_view row;
  RowBucket* bucket = nullptr;  // null for a row of a RowTable
  std::uint32_t number = 0;     // in the bucket, or the table's slot
  std::uint32_t probe = 0;      // the row that came, in its batch
};
using Partners = std::vector<Partner>;

class RowBucket {
 public:
  /// The bytes of the key and of the row follow it.
  struct Row {
    std::int64_t time;
    std::uint32_t key_bytes;
    std::uint32_t row_bytes;
    std::uint32_t mark;  // the owner's; 0 at first

    std::string_view key() const { return {reinterpret_cast<const char*>(this + 1), key_bytes}; }
    std::string_view row() const { return {reinterpret_cast<const char*>(this + 1) + key_bytes, row_bytes}; }
  };
  /// The mark of a row that is not found any more.
  static constexpr std::uint32_t kGone = 0xffffffff;

  std::uint32_t size() const { return static_cast<std::uint32_t>(rows_.size()); }
  Row& operator[](std::uint32_t number) const { return *rows_[number]; }
  std::uint64_t hash_of(std::uint32_t number) const { return hashes_[number]; }
  /// The least and the greatest time of its rows.
  const TimeRange& times() const { return times_; }

  /// A row never moves.
  Row& add(const RowKey& key, std::int64_t time, std::string_view row);

  /// Call it before find(), with some hundred keys that are about to be searched.
  void prepare(std::span<const RowKey> keys);
  /// Adds the key's rows within the range, as partners of row `probe`.
  void find(const RowKey& key, TimeRange range, std::uint32_t probe, Partners& found);

  std::size_t memory_bytes() const;

 private:
  static constexpr std::uint32_t kNone = SlotIndex::kNone;
  static constexpr std::uint32_t kOrdered = 1U << 31U;  // from here on, numbers in the index are places in ordered_

  struct FreeBlock {
    std::size_t words;
    void operator()(std::uint64_t* block) const { PageAllocator<std::uint64_t>().deallocate(block, words); }
  };

  void add_block(std::size_t at_least);
  void index_new_rows();
  std::uint32_t put_in_order(std::uint64_t hash, std::uint32_t newest);

  std::vector<std::unique_ptr<std::uint64_t, FreeBlock>> blocks_;
  char* free_ = nullptr;  // in the last block
  std::size_t free_bytes_ = 0;
  std::size_t block_bytes_ = 0;  // of all
  std::vector<Row*, PageAllocator<Row*>> rows_;
  std::vector<std::uint64_t, PageAllocator<std::uint64_t>> hashes_;
  TimeRange times_ = {kLatestTime, kEarliestTime};

  // For each row that is indexed, the next one of a key with the same hash. Beside the rows, so that going along waits for none of them.
  std::vector<std::uint32_t, PageAllocator<std::uint32_t>> older_;
  SlotIndex newest_;  // by hash, the newest row or where its rows are in order
  std::vector<OrderedRows> ordered_;
  std::size_t ordered_rows_ = 0;
};

}  // namespace weir::rows
