// The interfaces behind state on disk: each spilled table has an ordered key-value store on the task's local disk. A store need not be
// durable, because it can be rebuilt from a checkpoint. lsm/ holds the implementation, and tests use one in memory.
//
// All functions throw Failure. StoreFactory is thread-safe; the other classes must be used by one thread at a time.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <weir/base/time.hpp>

namespace weir {

/// Iterates over a key range of a store, as of the time when the scan began.
class StoreScan {
 public:
  struct Entry {
    std::string_view key;
    std::string_view value;
  };

  virtual ~StoreScan() = default;
  /// Returns the next entry, which is valid until the next call, or nothing at the end.
  virtual std::optional<Entry> next() = 0;
};

/// A temporary append-only sequence of blocks, numbered from 0. The destructor deletes the data.
class BlockLog {
 public:
  virtual ~BlockLog() = default;
  virtual void append(std::span<const std::byte> block) = 0;
  virtual std::vector<std::byte> read(std::size_t number) = 0;
};

/// Identifies a copy of a store. Ids are unique across machines.
using CopyId = std::uint64_t;

class KeyValueStore {
 public:
  /// Values are pages. A Merge is applied to its key's page with merge_pages(). An empty value is the same as an absent one.
  enum class Change : std::uint8_t { Put, Merge, Erase };
  struct ChangeEntry {
    Change change = Change::Put;
    std::string_view key;
    std::string_view value;
  };
  using Changed = ChangeEntry;  // its name up to release 0.13
  /// Yields one change per key, in key order. Each change is valid until the next call.
  using SortedChanges = std::function<std::optional<ChangeEntry>()>;

  virtual ~KeyValueStore() = default;

  /// Reads one value per key, in the order of `keys`. The value of an absent key is empty.
  virtual void read(std::span<const std::string_view> keys, std::vector<std::string>& values) = 0;
  /// From `first` up to but not including `end`.
  virtual std::unique_ptr<StoreScan> scan(std::string first, std::string end) = 0;
  /// The change becomes visible at commit().
  virtual void change(Change change, std::string_view key, std::string_view value) = 0;
  virtual void commit() = 0;
  /// Bulk-loads and commits sorted changes, which is cheaper than writing them one by one.
  virtual void load(const SortedChanges& next) {
    while (const auto entry = next()) change(entry->change, entry->key, entry->value);
    commit();
  }

  /// Starts a copy of the committed rows that outlives the process. A later commit may wait for it. If it fails, open_copy() returns null.
  virtual CopyId begin_copy() = 0;
  virtual bool await_copy(Duration limit) = 0;
  /// Deletes the copies that this store made or was opened from, except for `wanted`.
  virtual void keep_copies(std::span<const CopyId> wanted) = 0;

  /// Returns the approximate size on disk.
  virtual std::uint64_t bytes() const = 0;
  /// True if commits should wait for compaction to catch up.
  virtual bool is_stalled() const = 0;
};

class StoreFactory {
 public:
  virtual ~StoreFactory() = default;

  virtual std::unique_ptr<KeyValueStore> open_store() = 0;
  /// Returns null if the copy is missing or corrupt.
  virtual std::unique_ptr<KeyValueStore> open_copy(CopyId copy) = 0;
  virtual std::unique_ptr<BlockLog> open_log() = 0;
  /// Deletes the copies that no process has open. Call it when a newer checkpoint has completed.
  virtual void drop_abandoned_copies() = 0;
  /// Returns the reason why writes should pause, or an empty string if there is enough space. The call is cheap.
  virtual std::string why_full() = 0;
};

}  // namespace weir
