// The work of one connection to a server. It changes a copy of the state and collects a batch. flush() publishes both, and a broken
// connection discards whatever was not published. Lives in the capture's thread.
#pragma once

#include <set>

#include <weir/connectors/feed.hpp>
#include <weir/connectors/lost_position.hpp>
#include <weir/connectors/reader_mailbox.hpp>
#include <weir/mysql/captured_batch.hpp>
#include <weir/mysql/session_fence.hpp>
#include <weir/mysql/source_server.hpp>

namespace weir::mysql::cdc {

/// What outlasts the connections. The task uses only the atomic members and `overflow`.
struct Capture {
  const CaptureOptions& options;
  std::string name;  // of the source
  OperatorMetrics* metrics;
  CaptureState published;
  std::set<std::string> warnings = {};
  std::atomic<std::int64_t> lag_bytes = -1;  // negative: unknown
  std::atomic<std::int64_t> lag_ms = 0;
  JobGeneration generation = {};
  databases::ReaderMailbox* mailbox = nullptr;  // of a mirror
  databases::KeepingOverflow overflow = {};

  /// Connects and reads until the task stops. Returns only in the mode SnapshotOnly.
  void run(Feed<CapturedBatch>& feed);
  void warn_once(const std::string& text);
  /// A metric appears when it is first used. Null if the task has no metrics.
  std::shared_ptr<MetricCell> metric(const std::string& metric_name, MetricKind kind) const;
  PermanentFailure lost(std::string place, PositionLoss cause, std::string evidence) const;
};

/// The tables whose changes reach a table through unlogged cascades, each with the columns whose updates cascade, in lowercase.
using Ancestors = std::map<TableName, std::set<std::string>>;

class CaptureSession {
 public:
  CaptureSession(Capture& capture, SourceServer& server, Feed<CapturedBatch>& feed)
      : capture(capture), options(capture.options), server(server), feed(feed), state(capture.published) {}

  bool selects(const Scan& scan, const std::string& database) const;
  bool selects(const Scan& scan, const TableName& name) const;
  /// The scan must be among the options.
  const Scan& scan(const std::string& name) const;

  /// Null if the table is not tracked.
  const TrackedTable* find(const TableName& name) const;
  /// Adds the table if necessary. Call it again after each flush().
  TrackedTable& edit(const TableName& name);
  void forget(const TableName& name);
  Ancestors ancestors(const TrackedTable& table) const;
  /// The tracked tables that have this one among their ancestors.
  std::vector<const TrackedTable*> descendants(const TableName& name) const;
  /// Asks a mirror to verify the descendants of a table whose cascades it has missed.
  void suspect_descendants(const TableName& name, databases::Suspicion suspicion) const;
  /// Whether a foreign key has unlogged cascades that the task could apply to kept rows.
  bool can_follow(const TableName& child, const ForeignKey& key) const;
  /// The tables that the scan of parents selects.
  std::set<TableName> kept_parents() const;

  /// Whether a mirror holds a table that it cannot capture, instead of failing.
  bool holds_tables() const;

  /// Adds a change that is not a row.
  void emit(const Scan& scan, const TableName& name, DatabaseAction action, std::string_view definition = {});
  bool is_batch_full() const { return batch.entries.size() >= options.batch_changes || batch.rows.size() >= kBatchBytes; }
  /// Blocks while the task is behind.
  void flush();
  /// state.position, with the current GTIDs.
  const LogPosition& position();
  /// Updates `log_end` and the lag, at most once a second.
  void measure_lag();

  Capture& capture;
  const CaptureOptions& options;
  SourceServer& server;
  Feed<CapturedBatch>& feed;

  CaptureState state;
  CapturedBatch batch;
  binlog::GtidSet gtids;
  LogOffset offset;  // of the last event that was read
  LogOffset log_end;
  EventTime time = {};  // of the last transaction that was read
  /// Increases when schemas or the phases of scans change, which invalidates row shapes and pointers into the state.
  std::uint64_t version = 1;

 private:
  static constexpr std::size_t kBatchBytes = 256 << 10;  // fits the cache of a core

  std::chrono::steady_clock::time_point next_measurement_;
};

}  // namespace weir::mysql::cdc
