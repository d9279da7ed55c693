// Raft is safe only if a member never forgets what it told others: its vote, and the entries it has. LogStorage keeps
// both in LMDB; a call that succeeds has synced, so whatever is said afterwards survives a loss of power.
//
//   directory = data.mdb lock
//   data.mdb  = "i" -> format (4) self (8) cluster (8)
//               "v" -> term (8) candidate (8)                                                absent: 0 0
//               "s" -> index (8) term (8) members_index (8) members_bytes (4) members content      at most one
//               "e" index (8) -> term (8) kind (1) content                               without gaps
//
// Numbers are big-endian; every value is sealed (state/sealed_value.hpp). Each change is one transaction. After a
// compaction, a copy may replace the file.
//
// A resource; one thread at a time. An Error leaves the file as it was: the disk is full, or what is there is damaged. A
// disk that fails to sync stops the process (state/lmdb_environment.hpp). Unlike a checkpoint store, a damaged last
// transaction is never undone: others count on it. The member then has to be replaced.
#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include <weir/base/result.hpp>
#include <weir/consensus/stored_log.hpp>
#include <weir/state/lmdb_environment.hpp>
#include <weir/state/store_lock.hpp>

namespace weir {

/// Returns a random id for a member, a cluster or a node. It is never 0, and is positive as a signed number too: people and JSON read it.
std::uint64_t draw_id();

/// The changes of one transaction.
struct LogWrite {
  Vote vote;
  std::uint64_t from = 1;  // the stored entries from this index on are replaced by `entries`
  std::vector<LogEntry> entries = {};
  std::optional<LogSnapshot> snapshot = {};
  std::uint64_t first_kept = 1;  // with a snapshot, the entries before this index are removed
  bool only_compacts = false;    // the log is complete without the snapshot, so it is left out if the disk has no room for it
};

enum class Saved : std::uint8_t { Everything, WithoutSnapshot };

class LogStorage {
 public:
  /// Opens the directory, or makes it, with a member id drawn at random.
  static Result<std::unique_ptr<LogStorage>> open(const std::filesystem::path& directory);

  const LogIdentity& identity() const { return identity_; }

  /// True when no log was begun: no vote, no entry, no snapshot.
  Result<bool> pristine() const;

  /// Makes this the first member of a new cluster: its log begins with the members, in term 1.
  Result<void> begin(std::uint64_t cluster, std::span<const std::byte> members);

  /// Makes this a member of an existing cluster, from which it will get its log.
  Result<void> join(std::uint64_t cluster);

  /// Reads everything and checks that it fits together.
  Result<StoredLog> load();

  Result<Saved> save(const LogWrite& change);

  /// Makes this another member, whose whole log is the snapshot, or is empty. For recovering from the loss of a quorum.
  Result<void> reset(const LogIdentity& identity, const std::optional<LogSnapshot>& snapshot);

 private:
  LogStorage(std::filesystem::path directory, std::unique_ptr<StoreLock> lock,
             std::unique_ptr<LmdbEnvironment> environment)
      : directory_(std::move(directory)), lock_(std::move(lock)), environment_(std::move(environment)) {}

  Result<void> read_identity();
  Result<void> write(const LmdbEnvironment::Change& change);
  void rewrite_if_sparse();
  Result<void> open_rewritten_file();
  Error damaged(const std::string& what) const;
  Result<std::optional<LogSnapshot>> snapshot_in(const LmdbTransaction& transaction) const;
  Result<void> check(const StoredLog& log) const;

  std::filesystem::path directory_;
  std::unique_ptr<StoreLock> lock_;
  std::unique_ptr<LmdbEnvironment> environment_;
  LogIdentity identity_;
  bool is_rewritten_ = false;  // a copy has replaced the file that `environment_` has open
};

}  // namespace weir
