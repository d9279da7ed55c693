// The entries of the large keys of one list, map or join side, each stored separately in an OverflowTable.
//
//   hash position key key-bytes -> value        the hash of 8 bytes and key-bytes of 4, big-endian; see entry_packer.hpp for the value
//
// The key follows the position, so that long keys do not push it beyond the bytes that the store orders by. In a checkpoint, entries have
// the table's ordinary rows, and tombstones those of overflow_rows.hpp. With state in memory, this table only holds restored entries
// until take_restored(). Single-threaded; functions throw Failure.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include <weir/state/entry_packer.hpp>
#include <weir/state/operator_state.hpp>

namespace weir {

class OverflowTable;
class RestoredOverflow;

/// The parts of a key in the store, whose bytes they borrow.
struct StoredEntryKey {
  std::uint64_t hash = 0;
  std::string_view position;
  std::string_view key;
};
StoredEntryKey parse_entry_key(std::string_view stored);

class OverflowEntries final : public Table {
 public:
  /// The caller must declare the result under overflow_name(table), after its time to live if it has one.
  OverflowEntries(OperatorState& state, const std::string& table, const EntryType& type);
  ~OverflowEntries() override;
  OverflowEntries(const OverflowEntries&) = delete;
  OverflowEntries& operator=(const OverflowEntries&) = delete;

  EntryPacker& packer() { return packer_; }
  /// Called at the start of freeze(), to write changes that are still in memory.
  std::function<void()> before_freeze;

  // With state on disk.
  /// False until an entry has been written or restored.
  bool has_store() const;
  /// The value of an absent entry is empty. The result is valid until the next find().
  std::string_view find(const StateKey& key, std::string_view position);
  /// An empty value erases the entry.
  void write(const StateKey& key, std::string_view position, std::string_view value);
  /// The positions from `first` up to but not including `end`.
  struct Range {
    std::string_view first;
    std::string_view end;
  };
  /// Returns false to end the scan. The arguments are valid only during the call.
  using Visit = std::function<bool(std::string_view position, std::string_view value)>;
  void scan(const StateKey& key, const Range& range, const Visit& visit);

  // With state in memory.
  /// Sends the restored entries as chunks of the ordinary table, and forgets them.
  void take_restored(const ChunkSink& sink);

  void freeze(SnapshotMode mode) override;
  bool write_some(std::size_t budget, const ChunkSink& sink) override;
  void discard() override { rows().discard(); }
  void restore(const StateChunk& chunk) override;
  std::string row_schema() const override { return packer_.row_schema(); }
  std::size_t memory_bytes() const override { return rows().memory_bytes(); }

 private:
  Table& rows() const;
  std::string_view stored_key(const StateKey& key, std::string_view position);
  void append_row(Columns& rows, std::string_view stored, std::string_view value);

  std::string table_;
  KeyOwnership ownership_;
  EntryPacker packer_;
  std::unique_ptr<OverflowTable> stored_;       // null with state in memory
  std::unique_ptr<RestoredOverflow> restored_;  // null otherwise

  // Scratch space.
  std::string stored_key_;
  StateKey key_;
  std::vector<std::string> values_;
};

}  // namespace weir
