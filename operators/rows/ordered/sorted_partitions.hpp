// The rows of many partitions, each in sort order. Every row is an entry of its own, so a checkpoint contains only the rows that changed.
// The order is kept in memory, and a restore rebuilds it from the keys.
//
//   key   := partition sort-key arrival      arrival: 8 bytes, big-endian, inverted if later rows sort first
//   value := Head row note                   the note is for the operator's use
//
// Only a restore looks a row up by its key, and it uses the stored hash. The lower half of a row's hash can therefore be chosen freely.
// Partitions and rows have slots, which stay valid until release(). Not thread-safe.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <weir/rows/partitioned_operator.hpp>
#include <weir/rows/row_order.hpp>
#include <weir/rows/slot_sequence.hpp>

namespace weir::rows {

class SortedPartitions {
 public:
  struct Head {
    std::int64_t time = 0;    // for the operator: when the row was written, or when it is due
    std::int64_t number = 0;  // for the operator
    std::uint32_t partition_bytes = 0;
    std::uint32_t row_bytes = 0;
  };
  /// Hooks for data that an operator keeps next to the rows.
  struct Listener {
    std::function<void(Slot partition, const Head&)> restored;
    std::function<void(Slot partition)> gone;
    // Set it if partitions may spill to disk, each as one page. The operator must then call prefetch() before using them.
    std::optional<RowTable::OnDisk> on_disk = {};
    std::function<RowTable::Due(Slot partition)> due = {};  // when a partition in memory is due
  };

  explicit SortedPartitions(RowOrder order) : order_(std::move(order)) {}
  void open(OperatorState& state, const Partitioning& partitioning, Listener listener);

  /// Prefetches what the rows of a batch will need.
  void prefetch(std::span<const RowKey> keys);
  /// Creates the partition if it does not exist.
  Slot partition_of(const RowKey& key);
  RowKey key_of(Slot partition) const { return partitions_->key(partition); }
  const RowOrder& order() const { return order_; }
  const RowTable& table() const { return *table_; }
  const SlotSequence& rows(Slot partition) const { return sequences_[partition]; }

  /// Returns the position at which a row would be inserted, or `limit` if that is less.
  std::size_t position_for(Slot partition, const RowBatch& batch, std::size_t row, std::size_t limit);
  /// Inserts the row of the last position_for() call.
  Slot insert(Slot partition, std::size_t position, const RowBatch& batch, std::size_t row, Head head);
  /// Returns the position of the first equal row.
  std::optional<std::size_t> find(Slot partition, const RowBatch& batch, std::size_t row);
  /// Returns the position of a row, or its former position if it has been taken.
  std::size_t position_of(Slot partition, Slot row) const;

  /// Removes a row from the order. It stays readable until release().
  Slot take(Slot partition, std::size_t position);
  void take_all(Slot partition);
  /// Erases the rows that were taken, and the partitions that have become empty.
  void release();

  const Head& head(Slot row) const { return head_in<Head>(table_->value(row)); }
  Head& edit_head(Slot row) { return head_in<Head>(table_->edit(row)); }
  /// Records the time of a write that adds no row in one of the remaining rows, so that a restored partition expires at the right time.
  void note_write(Slot partition, std::int64_t time) {
    if (!rows(partition).empty()) edit_head(rows(partition).at(0)).time = time;
  }
  std::string_view row(Slot row) const { return table_->value(row).substr(sizeof(Head), head(row).row_bytes); }
  std::string_view note(Slot row) const { return table_->value(row).substr(sizeof(Head) + head(row).row_bytes); }
  std::string_view row_and_note(Slot row) const { return table_->value(row).substr(sizeof(Head)); }
  void set_note(Slot row, std::string_view note);
  /// Within a partition, sort keys are equal for rows that tie in ORDER BY, and otherwise ordered like the rows.
  std::string_view sort_key(Slot row) const { return without_arrival(table_->key(row).bytes); }

  // For rows that are kept elsewhere (partition_tails.hpp). An `order` is a key without its partition.
  struct Entry {
    std::string_view order;
    std::string_view value;
  };
  /// Like insert(), but only returns the entry, which is valid until the next search.
  Entry make_entry(Slot partition, const RowBatch& batch, std::size_t row, Head head);
  /// Returns the sort key and the packed row of the last find() call.
  Entry sought(Slot partition) const { return {std::string_view(key_).substr(key_of(partition).bytes.size()), value_}; }
  std::string_view order_of(Slot row) const { return table_->key(row).bytes.substr(head(row).partition_bytes); }
  Slot insert_stored(Slot partition, std::string_view order, std::string_view value);
  std::uint64_t next_arrival() const { return arrivals_; }
  void arrive_from(std::uint64_t arrival) { arrivals_ = std::max(arrivals_, arrival); }

 private:
  /// Orders the rows of a partition by sort key, content and arrival.
  struct ByContent {
    using is_transparent = void;  // NOLINT(readability-identifier-naming)
    struct Content {
      std::string_view sort_key, row, key;
    };
    Content content(const Content& given) const { return given; }
    Content content(Slot slot) const { return {of->sort_key(slot), of->row(slot), of->table_->key(slot).bytes}; }
    template <class A, class B>
    bool operator()(const A& a, const B& b) const {
      return is_less(content(a), content(b));
    }
    static bool is_less(const Content& a, const Content& b);

    const SortedPartitions* of = nullptr;
  };
  using ContentIndex = std::set<Slot, ByContent>;

  static std::string_view without_arrival(std::string_view key) { return key.substr(0, key.size() - sizeof(std::uint64_t)); }
  std::uint32_t index_hash(std::uint64_t arrival) const;
  void prefetch_index(std::size_t rows);
  void prefetch_last_rows();
  void begin_key(Slot partition, const RowBatch& batch, std::size_t row);
  std::size_t count_before(Slot partition, std::string_view key) const;
  std::optional<std::size_t> find_by_index(Slot partition);
  void link(Slot partition, std::size_t position, Slot row);
  Slot unlink(Slot partition, std::size_t position);
  void drop_if_empty(Slot partition);
  Slot partition_of_stored(Slot row);
  void restored(Slot row);
  void forgetting(Slot row);

  RowOrder order_;
  Listener listener_;
  RowTable* table_ = nullptr;
  std::unique_ptr<RowTable> partitions_;  // in memory only
  std::vector<SlotSequence> sequences_;   // by partition
  std::map<Slot, ContentIndex> indexes_;  // for the partitions in which find() has met many rows with the same sort key
  std::uint64_t arrivals_ = 0;
  std::uint32_t task_ = 0;
  std::vector<Slot> taken_;
  std::vector<Slot> maybe_empty_;
  std::string key_;
  std::string value_;

  // Scratch space for prefetch().
  std::vector<RowKey> coming_keys_;
  std::vector<Slot> coming_partitions_;
  std::vector<Slot> coming_rows_;
};

}  // namespace weir::rows
