// Reads and changes the cluster's stored entries (coordination/stored_entries.hpp) from any node. All functions but local() block until the
// leader has answered. Thread-safe.
#pragma once

#include <cstdint>
#include <vector>

#include <weir/actors/entry_replica.hpp>
#include <weir/node/cluster_calls.hpp>

namespace weir {

/// The status of a change whose expectation has failed.
inline constexpr std::uint32_t kEntryChanged = 412;

struct EntryError : Error {
  std::uint32_t status = 0;  // kEntryChanged, 409 if the change is refused, 503 without a leader, 504 if its outcome is unknown
};

class EntryStore {
 public:
  /// Both arguments must outlive the store.
  EntryStore(EntryReplica& replica, const HttpRoutesOptions& options) : replica_(replica), cluster_(options) {}

  /// Returns this node's copy, which is cheap.
  EntriesPtr local() const { return replica_.get(); }
  /// Returns the leader's entries.
  Result<EntriesPtr, EntryError> latest();
  /// Applies the changes atomically. Returns entries that include them, as local() does from then on.
  Result<EntriesPtr, EntryError> change(std::vector<EntryChange> changes);
  /// The same, and ends these jobs in the same command. Fails with status 404 unless all nodes are known to run Weir 0.19 or later.
  Result<EntriesPtr, EntryError> drop(std::vector<EntryChange> changes, std::vector<JobId> jobs);

 private:
  Result<EntriesPtr, EntryError> take(const HttpAnswer& answer);

  EntryReplica& replica_;
  ClusterCalls cluster_;
};

}  // namespace weir
