// Recovers from a lost quorum by rewriting the logs of stopped nodes. One survivor becomes the only voter of a cluster with a new id, so that
// the former voters can neither vote in it nor send it entries. The other nodes discard their logs, and keep their checkpoints.
//
// Each rewrite is one transaction, after a copy of the log has been synced. The functions throw Failure.
#pragma once

#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include <weir/consensus/configuration.hpp>
#include <weir/consensus/log_storage.hpp>
#include <weir/coordination/cluster_state.hpp>

namespace weir {

/// The ids that a cluster had before its recoveries, oldest first.
std::vector<std::string> former_cluster_ids(const StoredEntries& entries, const std::string& cluster);
/// The id under which a cluster uploads checkpoints. It survives a recovery, whose higher term fences the former leaders.
std::string first_cluster_id(const StoredEntries& entries, const std::string& cluster);

class QuorumRecovery {
 public:
  struct Survivor {
    std::uint64_t last_term = 0;
    std::uint64_t last_index = 0;
    std::vector<Member> members;
    ClusterState state;  // after all entries, since the lost voters may have committed any of them
  };

  /// Locks a node's data directory. Fails while the node runs.
  explicit QuorumRecovery(const std::filesystem::path& data);

  std::string cluster() const;
  /// Where the present log is copied to before it is rewritten.
  std::filesystem::path copy_path() const;

  Survivor inspect() const;
  void make_only_voter(std::int64_t now_ms);
  /// Makes this node a new member of the recovered cluster.
  void rejoin(std::uint64_t cluster);

 private:
  void rewrite(const LogIdentity& identity, const std::optional<LogSnapshot>& snapshot);

  std::filesystem::path directory_;
  std::unique_ptr<StoreLock> lock_;
  std::unique_ptr<LogStorage> storage_;
};

}  // namespace weir
