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
#include <weir/connectors/compared_table.hpp>
#include <weir/connectors/reader_mailbox.hpp>
#include <weir/connectors/source_options.hpp>

namespace weir::databases {

/// How a verification reaches its mirror.
struct VerifyLinks {
  ConnectReader source;  // to the server whose log is read
  ConnectVerifiedTarget target;
  /// Whether a table in the target's catalog, which several mirrors may share, has a source table of this one.
  std::function<bool(const TableDefinition& source)> is_own;
  ReaderMailbox& mailbox;
  ChangeWatch& watch;
  std::function<void()> wake;  // the source's task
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
  const SourceTable* find(const std::string& table) const;
  /// The tables that have a cascading foreign key to it.
  std::vector<std::string> children_of(const std::string& table) const;
  /// The reference stays valid, and has the rows of the current epoch.
  const ChangeWatch::Identities& changed_rows(const std::string& table) { return changed_[table]; }
  /// Throws TableDisturbed if the stream has shown by now that the snapshots cannot be compared.
  void require_undisturbed(const SourceTable& table) const;
  /// Sends a Mark, and waits until the source emits it.
  std::uint64_t synchronize();
  /// Returns when the source has emitted them.
  void repair(std::vector<ChangeWatch::Repair> repairs);

  MeteredReader& source() { return source_; }
  VerifiedTarget& target() { return *target_; }
  /// Since the last call.
  std::uint64_t take_transferred_bytes() { return std::exchange(source_.bytes, 0) + target_->take_transferred_bytes(); }

 private:
  void read_catalog();
  void wait_until(const std::function<bool()>& condition) const;

  const VerifyLinks& links_;
  const Pause pause_;
  MeteredReader source_;
  const std::unique_ptr<VerifiedTarget> target_;
  const std::string server_;

  std::map<std::string, SourceTable> tables_;  // by their IDs in the stream
  std::set<SchemaVersion> held_;
  std::map<std::string, SchemaVersion> watched_;  // the versions that the watch was given
  std::map<std::string, ChangeWatch::Identities> changed_;
  std::optional<std::chrono::steady_clock::time_point> began_;
};

}  // namespace weir::databases
