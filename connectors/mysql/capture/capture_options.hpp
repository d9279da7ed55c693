// The options of change data capture, which the C++ sources, the SQL connector and the whole-database stream share. Values.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include <weir/connectors/row_keeping.hpp>
#include <weir/connectors/source_options.hpp>
#include <weir/dataflow/operator.hpp>
#include <weir/mysql/mysql_server.hpp>

namespace weir {

/// Where a job without a checkpoint starts.
struct MySqlStart {
  enum class Mode : std::uint8_t {
    Snapshot,      // copies the existing rows, and then follows the log
    Now,           // at the end of the log
    Earliest,      // at the oldest log file
    Offset,        // after `gtids`, or else at `file` and `offset`
    Timestamp,     // at the first transaction that was committed in the second of `time` or later
    SnapshotOnly,  // as Snapshot, but the source ends when its rows form a state that the database had
  };

  Mode mode = Mode::Snapshot;
  std::string gtids = {};
  std::string file = {};
  std::uint64_t offset = 0;
  std::uint64_t skip_events = 0;  // of the first transaction, counted from its BEGIN
  std::uint64_t skip_rows = 0;    // of the row event after those
  EventTime time = {};

  static MySqlStart now() { return {Mode::Now}; }
  /// The log has times in whole seconds.
  EventTime first_second() const { return {time.ms - time.ms % 1000}; }
  bool is_in_past() const { return mode == Mode::Earliest || mode == Mode::Offset || mode == Mode::Timestamp; }
  bool skips_snapshot() const { return mode == Mode::Now || is_in_past(); }
};

/// The response to TRUNCATE, DROP PARTITION and other statements that delete rows without logging them.
enum class MySqlUnlogged : std::uint8_t { Fail, Warn };

inline constexpr std::size_t kMySqlChunkRows = 8096;  // the default of Flink CDC

namespace mysql::cdc {

/// A name, or a regular expression that must match a whole name.
class NamePattern {
 public:
  /// Throws PermanentFailure if the expression is malformed.
  static NamePattern parse(const std::string& text);
  static NamePattern literal(std::string name) { return {std::move(name), {}}; }

  enum class Case : std::uint8_t { Sensitive, Ignored };
  bool matches(const std::string& name, Case letter_case) const;
  bool is_literal() const { return !expression_; }
  const std::string& text() const { return text_; }

 private:
  using Expression = std::function<bool(const std::string&, Case)>;
  NamePattern(std::string text, Expression expression) : text_(std::move(text)), expression_(std::move(expression)) {}

  std::string text_;
  Expression expression_;
};

class RowKeeper;
class ScanOutput;

/// The name of the scan that reads the parents of kept tables (keeping_policy.hpp).
inline constexpr const char* kParentScan = "\1parents";

/// A set of tables that are read into one stream.
struct Scan {
  std::string name;  // identifies its progress in checkpoints
  NamePattern database;
  NamePattern table;
  databases::TableFilter filter = {};
  /// A mirror reads all columns, gets schema changes as records, and copies a table again if it cannot follow a change.
  bool is_mirror = false;
  std::vector<std::string> columns = {};
  bool skips_snapshot = false;
  bool reads_events = false;  // also TRUNCATE, and the ID of each transaction
  std::size_t chunk_rows = kMySqlChunkRows;

  std::uint32_t port = 0;
  const RecordType* type = nullptr;
  std::function<std::unique_ptr<ScanOutput>(OperatorContext&)> make_output = {};

  bool may_lock_tables = true;
  bool refuses_stale_rows = false;  // like MySqlUnlogged::Fail, for this scan, and also for cascades
  /// Set if no option names the server's time zone: converts milliseconds to local time in the zone that the output uses instead.
  std::function<std::int64_t(std::int64_t)> assumed_zone = {};
  std::vector<std::string> instant_columns = {};  // those of `columns` that the output reads as instants
  databases::RowKeeping keeping = databases::RowKeeping::Never;

  bool reads_parents() const { return name == kParentScan; }
  bool is_one_table() const { return database.is_literal() && table.is_literal(); }
};

struct CaptureOptions {
  MySqlServer server;
  MySqlStart start = {};
  MySqlUnlogged unlogged = MySqlUnlogged::Fail;
  std::vector<Scan> scans = {};
  std::string recovery_advice = {};                // LostPosition::way_on
  std::size_t batch_changes = 1024;                // a batch ends at the next opportunity after this many
  std::optional<MirrorSourceOptions> mirror = {};  // if there is one scan, of a whole database
  /// Required if a scan keeps rows.
  std::function<std::unique_ptr<RowKeeper>(const std::vector<Scan>&, OperatorState&)> make_keeper = {};
};

}  // namespace mysql::cdc
}  // namespace weir
