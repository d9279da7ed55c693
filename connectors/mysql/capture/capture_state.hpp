// The state of a capture in a checkpoint. Every connection starts from such a state, so reconnecting is the same as restoring. Values.
#pragma once

#include <weir/mysql/table_schema.hpp>

namespace weir::mysql::cdc {

/// The end of the last transaction that was read completely.
struct LogPosition {
  std::string server;                // the UUID or ID of the server that has `file`; empty before the start is chosen
  std::optional<std::string> gtids;  // if present, the position is valid on replicas too
  std::string file;
  std::uint64_t offset = 0;
  std::uint32_t file_created = 0;  // in seconds; identifies the file, since a reset of the log reuses names

  /// By the GTID of a transaction that was emitted in part, how many of its rows each scan has read of each table. Unlike events, rows
  /// are the same on every replica.
  std::map<std::string, std::map<std::string, std::uint64_t>> partial;
  bool is_at_start = true;         // no transaction has passed the filters of MySqlStart yet
  std::vector<std::string> scans;  // those whose tables have been listed
  bool has_copied = false;         // the first copy of a mirror has ended
};
WEIR_LAZY_RECORD(LogPosition, server, gtids, file, offset, file_created, partial, is_at_start, scans, has_copied);

/// How far one scan has read one table.
struct ScanProgress {
  bool is_copying = false;
  bool has_copied_rows = false;
  bool has_sent_copy_begin = false;
  /// The rows up to `last_key` have been emitted, and the log keeps them current. See copy_order.hpp.
  std::string last_key = {};
  std::vector<std::string> order_columns = {};
  std::string order_signature = {};
  std::string definition = {};       // packed; the last one that the scan has seen
  bool has_stale_rows = false;       // the results keep rows that the source has changed without logging them
  bool keeps_rows = false;           // the task has a copy of the emitted rows; see keeping_policy.hpp
  std::string kept_definition = {};  // packed; of the columns in that copy. It stays when the copy is given up.

  // These concern only mirrors.
  bool in_background = false;  // the other tables do not wait for its copy
  bool is_skipped = false;
  std::string fault = {};  // why it is held

  bool is_suspended() const { return is_skipped || !fault.empty(); }
  bool has_rows() const { return !is_suspended() && (!is_copying || !last_key.empty()); }
};
WEIR_LAZY_RECORD(ScanProgress, is_copying, has_copied_rows, has_sent_copy_begin, last_key, order_columns, order_signature, definition,
                 has_stale_rows, keeps_rows, kept_definition, in_background, is_skipped, fault);

/// A table that a scan reads, or one that was created beside such tables and may be renamed to one of them.
struct TrackedTable {
  TableName name;
  bool exists = true;     // false if it was renamed, and no other table has taken its name yet
  bool is_known = false;  // whether `schema` is certain
  TableSchema schema;
  std::map<std::string, ScanProgress> scans;

  bool is_kept() const;
  /// Whether a scan with an output has emitted rows of the table, or would emit its changes.
  bool has_emitted_rows() const;
};
WEIR_LAZY_RECORD(TrackedTable, name, exists, is_known, schema, scans);

struct CaptureState {
  LogPosition position;
  std::map<std::string, TrackedTable> tables;     // by TableName::text()
  std::map<std::string, std::string> collations;  // the defaults of databases
  std::map<std::string, std::string> prepared;    // the held events of XA transactions, by XID

  /// Copies in the background do not count.
  bool is_copying() const;
};
WEIR_LAZY_RECORD(CaptureState, position, tables, collations, prepared);

/// The difference between two states. An empty optional removes an entry.
struct StateUpdate {
  LogPosition position;
  std::map<std::string, std::optional<TrackedTable>> tables;
  std::map<std::string, std::optional<std::string>> collations;
  std::map<std::string, std::optional<std::string>> prepared;

  /// Copies the position, and the values of the entries that this has.
  void fill_from(const CaptureState& state);
  void apply_to(CaptureState& state) const;
};

}  // namespace weir::mysql::cdc
