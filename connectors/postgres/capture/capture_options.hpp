// The options of change data capture: the public enums, and the untyped form that the reader takes.
#pragma once

#include <algorithm>

#include <weir/connectors/bad_rows.hpp>
#include <weir/connectors/row_keeping.hpp>
#include <weir/graph/job_graph.hpp>
#include <weir/postgres/columns.hpp>

namespace weir {

class LogRetention;
class RunCleanup;

/// Where a new job begins. Snapshot: with the rows that the table has, as inserts. Now: with the oldest change that the slot keeps, which
/// for a new slot is the next one.
enum class PostgresStart : std::uint8_t { Snapshot, Now };

/// What a change says of the old row.
///
///   Full  `before` is the whole row. The table and its partitions need REPLICA IDENTITY FULL.
///   Key   Changes are upserts and deletes by key, and the default replica identity will do. An update has no `before`, and the `before` of
///         a delete has only the fields of the key. For consumers that replace rows by key, not for those that retract the old row.
enum class PostgresIdentity : std::uint8_t { Full, Key };

/// What happens when rows change without a WAL record of which ones, as when a partition is dropped. With Warn, the job continues and
/// counts the event in the metric `unlogged_changes`.
enum class PostgresUnlogged : std::uint8_t { Fail, Warn };

/// How often a running job looks for migrations in the catalog.
inline constexpr Duration kPostgresCheckEvery{2'000};

namespace postgres {

struct CapturedTable {
  std::string name;
  PostgresStart start = PostgresStart::Snapshot;
  PostgresIdentity identity = PostgresIdentity::Full;
  const ValueType* row = nullptr;
  bool events = false;  // its records are PostgresEvent<Row>, not Change<Row>

  // These are set for every table but the first, whose batches the source's task creates.
  std::uint32_t port = 0;
  const RecordType* batch = nullptr;
  const ValueType* records = nullptr;  // a vector of them
  void* (*records_of)(AnyBatch& batch) = nullptr;

  // SQL's tables are more lenient than records, as in Flink CDC.
  Rounding decimals = Rounding::Refuse;
  bool needs_key = true;          // otherwise a table without one is read, but an interrupted copy of it cannot continue
  bool needs_all_columns = true;  // otherwise an optional field is empty until the table gets its column

  std::string scan = {};  // the name of the SQL scan, which tells two readers of one table apart
  /// If set, this stands for all tables whose schema and name it accepts, and `name` is only for messages. Called on any thread.
  std::function<bool(std::string_view schema, std::string_view name)> pattern = {};
  databases::RowKeeping keeping = databases::RowKeeping::Never;
  /// Takes the place of CaptureOptions::unlogged. With Fail, a change that only may have been missed fails the job too.
  std::optional<PostgresUnlogged> unlogged = {};
};

/// What the source may do to its publication.
enum class PublicationRights : std::uint8_t { CreateAndAlter, Create, None };

/// What a new job does if it would skip changes in an existing slot; see unread_changes.hpp. Auto only warns if no sink can
/// have stale rows and the publication is Weir's default.
enum class UnreadChanges : std::uint8_t { Auto, Fail, Discard };

struct CaptureOptions {
  Server server;
  std::string slot;  // empty if `generates_slot`, until the task has chosen a name
  std::vector<CapturedTable> tables;
  BadRowOptions errors;
  PostgresUnlogged unlogged = PostgresUnlogged::Fail;
  Duration check_every = kPostgresCheckEvery;
  std::string publication = {};  // empty: it has the name of the slot
  PublicationRights rights = PublicationRights::CreateAndAlter;
  bool generates_slot = false;
  bool drops_slot = false;                       // when the job is stopped
  std::shared_ptr<RunCleanup> cleanup = {};      // required with `generates_slot`; run_cleanup.hpp names its owners
  std::shared_ptr<LogRetention> retention = {};  // log_retention.hpp names its owners
  bool borrows_slot = false;                     // another source of the job reads the slot, so this one reads a temporary copy
  bool is_trial = false;                         // it changes neither the slot nor the publication; see trial_slot.hpp
  UnreadChanges unread = UnreadChanges::Auto;
  bool feeds_lasting_rows = false;    // see Downstream
  std::string takeover_problem = {};  // why a new job must not continue from an existing slot, if that is so
  bool commit_despite_temporary_state = false;

  bool refuses_superseding() const { return unread == UnreadChanges::Fail || feeds_lasting_rows || !publication.empty(); }
  bool owns_slot() const { return !borrows_slot && !is_trial; }
  /// These two say whether any table does so. A whole database has no declared tables.
  bool takes_snapshot() const { return tables.empty() || std::ranges::count(tables, PostgresStart::Snapshot, &CapturedTable::start) > 0; }
  bool starts_at_slot() const { return std::ranges::count(tables, PostgresStart::Now, &CapturedTable::start) > 0; }
  /// Without a snapshot, the next job starts where this one has left the slot, so the changes before that position are gone.
  Acknowledges acknowledges() const {
    if (!starts_at_slot() || !owns_slot() || generates_slot || drops_slot) return Acknowledges::Never;
    return commit_despite_temporary_state ? Acknowledges::Progress : Acknowledges::Always;
  }
  const std::string& publication_name() const { return publication.empty() ? slot : publication; }
};

/// Returns the options with a publication that the user has named, which is never altered. An empty name changes nothing.
inline CaptureOptions with_publication(CaptureOptions options, const std::string& name) {
  options.publication = name;
  if (!name.empty()) options.rights = PublicationRights::Create;
  return options;
}

inline bool is_slot_name(std::string_view name) {
  constexpr std::size_t kLongest = 63;  // bytes; the server's limit
  return !name.empty() && name.size() <= kLongest &&
         name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") == std::string_view::npos;
}

}  // namespace postgres
}  // namespace weir
