// A node's copy of the cluster's stored entries. It takes only what a leader has sent. The node's own log is not a source, because a
// worker-only node has none, and a node that replays its log would briefly accept a token that was revoked since. Thread-safe.
#pragma once

#include <memory>
#include <mutex>

#include <weir/coordination/stored_entries.hpp>

namespace weir {

/// An immutable copy, shared by the replica and its readers.
using EntriesPtr = std::shared_ptr<const StoredEntries>;

class EntryReplica {
 public:
  /// Never null. The entries are empty until a leader has been heard.
  EntriesPtr get() const {
    const std::lock_guard lock(mutex_);
    return entries_;
  }

  /// Ignores entries that are not newer than the current ones.
  void update(StoredEntries entries) {
    const std::lock_guard lock(mutex_);
    if (entries.revision > entries_->revision) entries_ = std::make_shared<const StoredEntries>(std::move(entries));
  }

 private:
  mutable std::mutex mutex_;
  EntriesPtr entries_ = std::make_shared<const StoredEntries>();
};

}  // namespace weir
