// The two connections of a verification, and their snapshots. For the verifier's thread.
//
// The target is always somewhat behind its source, so rows that are being written differ without a fault. An *epoch* finds those rows:
//
//   1. Start to watch the stream, and send a Mark through it.
//   2. When the target has the Mark, it has every change that was emitted before the watch began. Take a snapshot of both databases.
//   3. Send another Mark. When the source emits it, the watch has seen every change that either snapshot can have.
//
// Every row that the watch has not seen must then be equal in the two snapshots.
#pragma once

#include <chrono>

#include <weir/connectors/change_watch.hpp>
#include <weir/connectors/reader_mailbox.hpp>
#include <weir/connectors/source_options.hpp>
#include <weir/connectors/target_catalog.hpp>

namespace weir::databases {

/// How a verification reaches its mirror.
struct VerifyLinks {
  ConnectReader source;  // to the server whose log is read
  ConnectReader target;
  /// Whether a table in the target's catalog, which several mirrors may share, has a source table of this one.
  std::function<bool(const TableDefinition& source)> is_own;
  ReaderMailbox& mailbox;
  ChangeWatch& watch;
  std::function<void()> wake;  // the source's task
};

/// A table has changed as a whole while it was compared.
class TableDisturbed : public Failure {
 public:
  using Failure::Failure;
};

class VerifySession {
 public:
  /// Sleeps, or throws if the verification should end.
  using Pause = std::function<void(Duration)>;

  /// The links and the signal outlive this.
  VerifySession(const VerifyLinks& links, const StopSignal& stop, Pause pause);
  ~VerifySession() { links_.watch.stop(); }
  VerifySession(const VerifySession&) = delete;
  VerifySession& operator=(const VerifySession&) = delete;

  enum class Purpose : std::uint8_t { Compare, Repair };
  void begin_epoch(Purpose purpose = Purpose::Compare);
  /// Begins another one if the snapshots are some seconds old, since they keep the servers from removing old rows.
  void renew_epoch();

  /// In the target's snapshot. Null unless the table is complete and not held.
  const TargetTable* find(const std::string& table) const;
  /// The tables that have a cascading foreign key to it.
  std::vector<std::string> children_of(const std::string& table) const;
  const ChangeWatch::Identities& changed_rows(const std::string& table) { return changed_[table]; }
  /// Throws TableDisturbed if the stream has shown by now that the snapshots cannot be compared.
  void require_undisturbed(const TargetTable& table) const;
  /// Sends a Mark, and waits until the source emits it.
  std::uint64_t synchronize();
  /// Returns when the source has emitted them.
  void repair(std::vector<ChangeWatch::Repair> repairs);

  enum class Side : std::uint8_t { Source, Target };
  DatabaseReader& reader(Side side) const { return side == Side::Source ? *source_ : *target_; }
  TargetDatabase::Rows query(Side side, const std::string& sql);
  /// Since the last call.
  std::uint64_t take_transferred_bytes() { return std::exchange(transferred_bytes_, 0); }

 private:
  void read_catalog();
  void wait_until(const std::function<bool()>& condition) const;

  const VerifyLinks& links_;
  const Pause pause_;
  const std::unique_ptr<DatabaseReader> source_;
  std::unique_ptr<DatabaseReader> target_;
  const std::string server_;
  std::uint64_t transferred_bytes_ = 0;

  std::string catalog_checksum_;
  std::map<std::string, TargetTable> tables_;  // by the IDs of their source tables
  std::set<SchemaVersion> held_;
  std::map<std::string, SchemaVersion> watched_;  // the versions that the watch was given
  std::map<std::string, ChangeWatch::Identities> changed_;
  std::optional<std::chrono::steady_clock::time_point> began_;
};

}  // namespace weir::databases
