// The store of a table on disk, as its snapshots read it (cold_snapshots.hpp). Single-threaded.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include <weir/record/columns.hpp>
#include <weir/state/key_value_store.hpp>

namespace weir {

class SweptStore {
 public:
  virtual ~SweptStore() = default;

  virtual KeyValueStore& store() const = 0;
  /// Returns the number of commits that have changed the store.
  virtual std::uint64_t version() const = 0;
  /// Scans the store's entries that hold rows, starting at the key `first`, which may be empty.
  virtual std::unique_ptr<StoreScan> scan_rows(const std::string& first) = 0;
  /// Appends the rows of such an entry to a chunk of the table.
  virtual void add_rows(const StoreScan::Entry& entry, Columns& rows) const = 0;
};

}  // namespace weir
