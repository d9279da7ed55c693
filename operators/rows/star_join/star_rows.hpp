// The rows of one input of a star join, which can be searched by its key and by each of its foreign keys.
//
// In memory, an index on a foreign key links the slots of the rows, and is rebuilt by a restore. Rows that leave memory have no slots, so
// with state on disk they are in a second table, and each index is a table of its own. An index entry must follow its row in a rescale. It
// is therefore stored in the row's key group, and a search visits each key group of the task.
//
//   index key := the key group as a packed integer, the foreign key
//   index row := the hash of the row's key in 8 bytes, that key, the row
//
// Not thread-safe.
#pragma once

#include <deque>

#include <weir/rows/counted_rows.hpp>
#include <weir/rows/foreign_keys.hpp>

namespace weir::rows {

class StarRows {
 public:
  struct Row {
    RowKey key;
    std::string_view bytes;
  };
  /// Called for each copy of a row, which is valid during the call. It must not use the same StarRows.
  using Visit = std::function<void(const Row&)>;

  /// Declares the tables. Borrows the context and the spec.
  StarRows(OperatorContext& context, const StarJoinSpec& spec, std::uint32_t input);

  /// Moves rows that the other state backend has stored. Nothing else may be called until it is Done, but a snapshot may follow any call.
  Progress take_restored();
  /// Erases up to `most` expired rows, and asks the task for the next call.
  void expire(std::size_t most);
  /// Loads some expired rows from disk.
  void wake_expired();

  /// Loads what changing these rows will read from disk. Call expire() next.
  void fetch_changes(JoinInput& arrived);
  void change(const Row& row, Sign sign);

  /// The table that has the rows under the present backend.
  CountedRows& rows() { return *rows_; }
  void find(const RowKey& key, const Visit& visit) { find_in(*rows_, key, visit); }
  /// Finds the rows with this foreign key. Returns the number of lookups that it has needed.
  std::size_t find_parents(std::uint32_t child, std::string_view key, const Visit& visit);
  /// Frees what the searches have read from disk. Call it before the next change.
  void end_searches();

  /// As in CurrentRows.
  CurrentRow row_at(std::size_t place) const;

 private:
  CountedRows& declare(const std::string& name, CountedRows::Options options);
  Row parse(std::uint64_t hash, std::string_view entry) const;
  void index_slot(Slot slot, std::string_view entry, Sign sign);
  RowKey index_key(KeyGroup group, std::string_view key, std::string& bytes) const;
  KeyGroup group_of(const RowKey& key) const { return key_group_of(key.hash, ownership_.groups); }
  void store(const Row& row, const CountedRows::Change& change);
  void find_in(CountedRows& table, const RowKey& key, const Visit& visit);

  OperatorContext& context_;
  const StarJoinSpec::Input& spec_;
  KeyOwnership ownership_;
  ForeignKeys foreign_keys_;
  std::deque<CountedRows> tables_;
  CountedRows* rows_ = nullptr;
  CountedRows* of_other_backend_ = nullptr;  // null if both backends use the same table
  Slot next_moved_ = 0;
  std::vector<SlotRings> memory_indexes_;   // by child
  std::vector<CountedRows*> disk_indexes_;  // the same; empty with state in memory
  std::int64_t expired_until_ = kEarliestTime;
  std::int64_t expiry_time_ = kEarliestTime;  // of a row that arrives now

  // Scratch space.
  JoinMatches matches_;
  std::vector<RowKey> keys_;
  std::vector<std::string> key_bytes_;
  std::string index_row_;
};

}  // namespace weir::rows
