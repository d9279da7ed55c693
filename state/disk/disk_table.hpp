// What LargeTables needs from a table that may have a store on disk. Single-threaded.
#pragma once

#include <cstdint>
#include <vector>

#include <weir/state/key_value_store.hpp>
#include <weir/state/operator_state.hpp>
#include <weir/state/store_copy.hpp>

namespace weir {

class DiskTable : public Table {
 public:
  /// Call it before the restore. If one of these local copies is usable, opens it and ignores chunks until end_first_round().
  virtual bool open_copy(const std::vector<StoreCopy>& copies) = 0;
  virtual void end_first_round() = 0;
  /// Loads the restored rows into the store now, instead of at its first use.
  virtual void end_round() = 0;
  /// Applies to the next freeze().
  virtual void set_terms(const SnapshotTerms& terms) = 0;

  /// Runs one step of spilling, flushing or eviction, if memory is short or a flush is in progress.
  virtual Relief relieve() = 0;
  virtual bool is_flushing() const = 0;
  /// Returns null while the table has no rows on disk.
  virtual const KeyValueStore* store() const = 0;
};

}  // namespace weir
