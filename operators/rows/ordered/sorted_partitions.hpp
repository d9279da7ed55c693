// The rows of many partitions, each in order. A row is an entry of its own, so a checkpoint has only the rows that changed. The order is in
// memory, and a restore makes it anew from the keys.
//
//   key   := partition sort-key arrival      arrival: 8 bytes, the greatest first, inverted where later rows go first
//   value := Head row note                   the note is the operator's
//
// Only a restore finds a row by its key, and it does so by the stored hash. So the lower half of a row's hash may be anything.
// Partitions and rows have slots. Both stay valid until release(). One thread.
#pragma once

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
    std::int64_t time = 0;    // the operator's: when the row was written, or when it is due
    std::int64_t number = 0;  // the operator's
    std::uint32_t partition_bytes = 0;
    std::uint32_t row_bytes = 0;
  };
  /// For what an operator keeps beside the rows.
  struct Listener {
    std::function<void(Slot partition, const Head&)> restored;
    std::function<void(Slot partition)> gone;
    // For partitions that may go to disk, each as one page. Then the operator calls prefetch() before it uses them.
    std::optional<RowTable::OnDisk> on_disk = {};
    std::function<RowTable::Due(Slot partition)> due = {};  // in memory
  };

  explicit SortedPartitions(RowOrder order) : order_(std::move(order)) {}
  void open(OperatorState& state, const Partitioning& partitioning, Listener listener);

  /// Starts to load what the rows of a batch will need.
  void prefetch(std::span<const RowKey> keys);
  /// Made if there is none.
  Slot partition_of(const RowKey& key);
  const RowTable& table() const { return *table_; }
  const SlotSequence& rows(Slot partition) const { return sequences_[partition]; }

  /// The position that a row would get, or `limit` if that is less.
  std::size_t place_for(Slot partition, const RowBatch& batch, std::size_t row, std::size_t limit);
  /// Puts the row of the last place_for() there.
  Slot insert(Slot partition, std::size_t position, const RowBatch& batch, std::size_t row, Head head);
  /// The position of an equal row; of several, the first.
  std::optional<std::size_t> find(Slot partition, const RowBatch& batch, std::size_t row);
  /// Where a row is, or was before it was taken.
  std::size_t position_of(Slot partition, Slot row) const;

  /// Takes a row out of the order.
  Slot take(Slot partition, std::size_t position);
  void take_all(Slot partition);
  /// Erases the rows that were taken, and the partitions that have none.
  void release();

  const Head& head(Slot row) const { return head_in<Head>(table_->value(row)); }
  Head& edit_head(Slot row) { return head_in<Head>(table_->edit(row)); }
  /// Stores the time of a write that adds no row in a row that stays, so that a restored partition expires when it would have.
  void note_write(Slot partition, std::int64_t time) {
    if (!rows(partition).empty()) edit_head(rows(partition).at(0)).time = time;
  }
  std::string_view row(Slot row) const { return table_->value(row).substr(sizeof(Head), head(row).row_bytes); }
  std::string_view note(Slot row) const { return table_->value(row).substr(sizeof(Head) + head(row).row_bytes); }
  std::string_view row_and_note(Slot row) const { return table_->value(row).substr(sizeof(Head)); }
  void set_note(Slot row, std::string_view note);
  /// Within a partition, equal for rows that ORDER BY does not tell apart, and else in their order.
  std::string_view sort_key(Slot row) const { return without_arrival(table_->key(row).bytes); }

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
  std::uint32_t place_in_index(std::uint64_t arrival) const;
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
  std::map<Slot, ContentIndex> indexes_;  // of the partitions in which find() has met many rows with one sort key
  std::uint64_t arrivals_ = 0;
  std::uint32_t task_ = 0;
  std::vector<Slot> taken_;
  std::vector<Slot> maybe_empty_;
  std::string key_;
  std::string value_;

  // Of one prefetch().
  std::vector<RowKey> coming_keys_;
  std::vector<Slot> coming_partitions_;
  std::vector<Slot> coming_rows_;
};

}  // namespace weir::rows
