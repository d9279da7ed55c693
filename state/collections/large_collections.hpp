// The large keys of one list or map state. On disk, the ordinary table pages all entries of a key as a whole, so a key with many entries
// is moved out of it and becomes a LargeCollection. It stays one until it is empty. Keys move only between two records, when the function
// holds no references into its state.
//
// With state in memory there are no large keys. The heads in a checkpoint are then ignored, and the restored entries are moved into the
// ordinary table before its first use. Owned by that table. Single-threaded.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <vector>

#include <weir/state/collection_table.hpp>
#include <weir/state/large_collection.hpp>

namespace weir {

class LargeCollections {
 public:
  struct Declaration {
    const std::string& name;
    const StateOptions& options;
    EntryType type;
    const std::function<ProcessingTime()>& clock;
  };
  /// Declares the tables for the large keys of `table`, which must be declared already and owns the result.
  static LargeCollections& declare(CellContext& context, CollectionTable& table, const Declaration& declaration);
  LargeCollections(CellContext& context, CollectionTable& table, const Declaration& declaration);
  LargeCollections(const LargeCollections&) = delete;
  LargeCollections& operator=(const LargeCollections&) = delete;

  void take_restored();

  // With state on disk.
  /// Reads the heads of these keys, and the pages of those that are not large.
  void fetch(PageHashes hashes);
  /// Call it before the key is entered in the function's rows, and after the previous record has ended.
  void begin_record(const StateKey& key);
  void end_record();
  void note_loaded(const StateChunk& chunk);
  /// Looks at about `budget` entries and erases those that have expired. The record must have ended.
  void expire_some(std::size_t budget);

 private:
  enum class Residence : std::uint8_t { Cached, Loaded };
  struct Sweep {
    StateKey key;
    std::string position = {};
  };

  bool may_have_keys() const;
  bool is_large(std::uint32_t slot, Residence residence) const;
  void move_out(std::uint32_t slot);
  void remove_if_empty(const StateKey& key);
  void warn_of_pins();
  std::int64_t next_sweep_ms() const;
  void find_due_keys(std::size_t budget);

  std::string name_;
  StateScope scope_;
  KeyRows& rows_;
  CollectionTable& table_;
  Expiry expiry_;
  std::optional<Duration> time_to_live_;
  OverflowEntries* entries_ = nullptr;
  CollectionHeads* heads_ = nullptr;        // null with state in memory
  std::optional<LargeCollection> current_;  // the same
  std::vector<std::uint64_t> loaded_;       // the pages that were read since the last record ended and may hold a large key
  std::deque<Sweep> sweeps_;
  std::uint32_t swept_head_ = 0;
  bool has_warned_ = false;
};

}  // namespace weir
