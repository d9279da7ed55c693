// The equality deletes of one partition that have the same key columns, merged into one hash table. It maps each key to the newest sequence
// number that deletes it, so a row costs one lookup however many delete files apply. Calls block. One thread.
#pragma once

#include <weir/lake/projection.hpp>
#include <weir/state/slot_index.hpp>

namespace weir::lake {

class EqualityIndex {
 public:
  /// The schema and the files must outlive the index. Throws PermanentFailure if the schema lacks a key column.
  EqualityIndex(const ScanSchema& schema, const std::vector<int>& key_ids);
  void add(const EqualityDeletes& deletes) { unread_.emplace(deletes.sequence, &deletes.file); }

  const Projection& keys() const { return keys_; }
  /// Reads the files that apply to data of a sequence number, unless they were read before. Returns false if none applies.
  bool load_after(std::int64_t sequence, TableFolder& folder);
  /// `keys` is a column of keys().wanted(), from a data file with that sequence number.
  bool deletes(const ParquetColumn& keys, std::size_t row, std::int64_t sequence);

 private:
  struct Slot {
    std::size_t key_offset = 0;  // in all_keys_
    std::int64_t sequence = 0;
  };

  /// Sets key_, and returns its hash.
  std::uint64_t encode(const ParquetColumn& keys, std::size_t row);
  /// Returns the slot of key_, or SlotIndex::kNone.
  std::uint32_t find(std::uint64_t hash) const;

  const Projection keys_;
  std::multimap<std::int64_t, const TableFile*, std::greater<>> unread_;
  std::int64_t newest_ = INT64_MIN;
  SlotIndex index_;
  std::vector<Slot> slots_;
  std::string all_keys_;  // no key is a prefix of another, so they need no lengths
  std::string key_;
};

/// Appends an encoding that is equal for equal values. NULL equals NULL, and NaN equals NaN.
void append_equality_key(std::string& key, const Scalar& value);

}  // namespace weir::lake
