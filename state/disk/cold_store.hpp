// What state that leaves memory is kept in: an ordered map of bytes for each table, on the task's own disk. Nothing here is durable, since
// checkpoints are; losing it costs only time. lsm/ has the implementation, and tests have one in memory.
//
// All functions throw Failure. A disk may be used by any thread; everything else by one at a time.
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

/// A range of a store as it was when the scan began.
class ColdScan {
 public:
  struct Entry {
    std::string_view key;
    std::string_view value;
  };

  virtual ~ColdScan() = default;
  /// Valid until the next call. Empty at the end.
  virtual std::optional<Entry> next() = 0;
};

/// Blocks of bytes, numbered from 0, that go with this object.
class ColdLog {
 public:
  virtual ~ColdLog() = default;
  virtual void append(std::span<const std::byte> block) = 0;
  virtual std::vector<std::byte> read(std::size_t number) = 0;
};

/// Names a copy of a store, among all on any machine.
using CopyId = std::uint64_t;

class ColdStore {
 public:
  /// Values are pages, and a Merge goes into its key's page by merge_pages(). A value that is empty counts as none.
  enum class Change : std::uint8_t { Put, Merge, Erase };
  struct Changed {
    Change change = Change::Put;
    std::string_view key;
    std::string_view value;
  };
  /// Gives changes in the order of their keys, one for each. A change is valid until the next call.
  using SortedChanges = std::function<std::optional<Changed>()>;

  virtual ~ColdStore() = default;

  /// Gives one value for each key, in order; an empty one where there is none.
  virtual void read(std::span<const std::string_view> keys, std::vector<std::string>& values) = 0;
  /// From `first` up to but not including `end`.
  virtual std::unique_ptr<ColdScan> scan(std::string first, std::string end) = 0;
  /// Is not seen before commit().
  virtual void change(Change change, std::string_view key, std::string_view value) = 0;
  virtual void commit() = 0;
  /// Commits very many changes, for less than one by one.
  virtual void load(const SortedChanges& next) {
    while (const auto changed = next()) change(changed->change, changed->key, changed->value);
    commit();
  }

  /// Begins a copy that outlives the process. Nothing may be committed until await_copy() is true. A copy that fails is missed later.
  virtual CopyId begin_copy() = 0;
  virtual bool await_copy(Duration limit) = 0;
  /// Deletes the copies that it has made or was opened from, but for these.
  virtual void keep_copies(std::span<const CopyId> wanted) = 0;

  /// About what it takes on disk.
  virtual std::uint64_t bytes() const = 0;
  /// Whether commits should wait, since compaction is behind.
  virtual bool is_stalled() const = 0;
};

class ColdDisk {
 public:
  virtual ~ColdDisk() = default;

  virtual std::unique_ptr<ColdStore> open_store() = 0;
  /// Null when the copy is not here, or is damaged.
  virtual std::unique_ptr<ColdStore> open_copy(CopyId copy) = 0;
  virtual std::unique_ptr<ColdLog> open_log() = 0;
  /// Deletes the copies that no store of any process holds. For when a newer checkpoint is complete.
  virtual void drop_abandoned_copies() = 0;
  /// Why nothing more should be written; empty while there is room. Cheap.
  virtual std::string why_full() = 0;
};

}  // namespace weir
