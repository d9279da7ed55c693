#include <weir/postgres/database_copier.hpp>

#include <algorithm>

#include <weir/base/mapped.hpp>
#include <weir/postgres/source_types.hpp>
#include <weir/postgres/table_copy.hpp>

namespace weir::postgres {
namespace {

using CopyClock = std::chrono::steady_clock;

/// Emits the rows of one table from the snapshot of an open transaction.
struct RowCopy {
  Connection& server;
  CaptureSession& session;
  const DatabaseTables::HandOn& hand_on;
  std::size_t index;
  const SourceTable& table;
  EventTime time;
  const LateChanges& late;

  /// To a snapshot, a table that was rewritten later looks empty. These functions see the current catalog.
  bool lock_unchanged() const {
    session.run_telling_waits(server, "SELECT FROM " + table.shape.in_query(table.name()) + " LIMIT 0");
    const std::string number = std::to_string(table.shape.number) + "::oid";
    std::string same = "SELECT to_regclass(" + quote_text(quote_table(table.name())) + ") = " + number;
    for (const LeafShape& leaf : table.shape.leaves)
      same += " AND pg_relation_filenode(" + std::to_string(leaf.number) + "::oid) = " + std::to_string(leaf.file) + "::oid";
    for (const ColumnShape& column : table.shape.columns) {
      same += " AND (pg_identify_object_as_address('pg_class'::regclass, " + number + ", " + std::to_string(column.number) +
              ")).object_names[3] = " + quote_text(column.name);
    }
    return server.value(same) == "t";
  }

  /// With a deadline, the rows are selected in chunks, which grow while they are quick.
  void run(std::optional<CopyClock::time_point> deadline) const {
    constexpr std::size_t kFirstChunkRows = 100;
    constexpr Duration kChunkTime{100};
    server.run(kUseIndexOrder);
    for (const std::string& row : late.complete_rows()) emit(session.progress()[index].last_copied, row);
    if (!deadline || table.definition.key.empty()) select("");
    for (std::size_t limit = kFirstChunkRows; deadline && !table.definition.key.empty();) {
      const CopyClock::time_point began = CopyClock::now();
      if (select(" LIMIT " + std::to_string(limit)) < limit) break;
      if (CopyClock::now() >= *deadline) return;
      if (CopyClock::now() < began + kChunkTime) limit *= 2;
    }
    for (DatabaseChange change : late.keyless_changes()) hand_on({.step = {index, CaptureStep::Copied{}}, .change = std::move(change)});
    hand_on({.step = {index, CaptureStep::CopyEnds{}}, .change = DatabaseChange{DatabaseAction::CopyEnd, id, {}, {}, time}});
  }

  std::size_t select(const std::string& limit) const {
    const databases::TableDefinition& definition = table.definition;
    const std::string columns = comma_list(definition.columns, [](const auto& column) { return quote_name(column.name); });
    std::size_t count = 0;
    server.each_row("SELECT " + columns + uncopied_rows(table.name(), table.shape, session.progress()[index]) + limit, [&](Tuple row) {
      std::string packed;
      for (std::size_t column = 0; column < row.size(); ++column) pack_column(packed, definition.columns[column].type.kind, row[column]);
      RowKey key;
      for (const std::uint32_t column : definition.key) key.push_back(std::move(row[column]).value_or(""));
      packed = late.overlay(key, std::move(packed));
      emit(std::move(key), packed);
      ++count;
    });
    return count;
  }

  void emit(RowKey key, const std::string& row) const {
    Captured captured{{index, CaptureStep::Copied{std::move(key), {}}}};
    if (!row.empty()) captured.change = DatabaseChange{DatabaseAction::Read, id, {}, row, time};
    hand_on(std::move(captured));
  }

  const Text id = table.definition.id();
};

/// Whether the catalog of a snapshot shows a table as the stream has it.
bool is_as_emitted(const SourceTable& table, const CaptureProgress& progress) {
  const databases::TableDefinition emitted = databases::unpack_definition(progress.definition);
  const auto column = [](const databases::ColumnDefinition& one) { return std::tie(one.id, one.name, one.type); };
  const auto leaf = [](const LeafShape& one) { return std::pair(one.number, one.file); };
  return table.is_ready() && emitted.id() == table.definition.id() && emitted.key == table.definition.key &&
         std::ranges::equal(emitted.columns, table.definition.columns, {}, column, column) &&
         std::ranges::equal(progress.shape.leaves, table.shape.leaves, {}, leaf, leaf) && progress.shape.key == table.shape.key &&
         progress.shape.publication.version == table.shape.publication.version;
}

}  // namespace

/// A table that has changed since the snapshot is left to the slices. Its lock is released with the savepoint, so that DDL waits only for
/// the copy of its own table.
void copy_database(Connection& server, CaptureSession& session, const DatabaseLogParts& parts, const CatalogState& published) {
  const DatabaseTables::HandOn hand_on = [&](Captured step) { session.hand_on(std::move(step)); };
  DatabaseTables tables(session, parts.options, hand_on);
  const Transaction snapshot = take_snapshot(server, session);
  session.hand_on({{0, CaptureStep::RangeBegins{snapshot.lsn}}});
  const CatalogState state{parts.catalog.read_in_snapshot(server), published.faults};
  const LateChanges none;
  bool is_complete = true;
  for (const auto& [number, table] : state.tables) {
    const RowCopy copy{server, session, hand_on, tables.admit(state, *table), *table, snapshot.committed, none};
    if (state.faults.contains(number)) continue;
    server.run("SAVEPOINT copying");
    if (table->is_ready() && published.tables.contains(number) && copy.lock_unchanged()) {
      tables.begin_copy(copy.index, *table, snapshot.lsn);
      copy.run(std::nullopt);
    } else {
      is_complete = false;
    }
    server.run("ROLLBACK TO copying; RELEASE copying");
  }
  release_snapshot(server);
  if (is_complete) session.hand_on({{0, CaptureStep::CopyEnds{}}});
}

bool DatabaseCopier::copy_slice() {
  constexpr Duration kSliceTime{2'000};  // by which the changes of the other tables are delayed
  const std::map<std::uint32_t, Lsn> chosen = choose_tables();
  if (chosen.empty()) return false;
  const TransactionSnapshot snapshot(
      server_->value("BEGIN READ ONLY ISOLATION LEVEL REPEATABLE READ; SELECT txid_current_snapshot()").value_or(""));
  std::map<std::uint32_t, LateChanges> late = log_.read_up_to(end_of_visible_log(*server_), snapshot);
  const std::string numbers = comma_list(chosen, [](const auto& table) { return std::to_string(table.first); });
  const SourceTables tables = catalog_.read_in_snapshot(*server_, "c.oid IN (" + numbers + ")");
  const bool is_sliced = options_.copy_wait && (session_.progress().front().copied || session_.progress().front().was_copied);
  const auto deadline = is_sliced ? std::optional(CopyClock::now() + kSliceTime) : std::nullopt;
  bool has_copied = false;
  for (const auto& [number, table] : tables) {
    const auto progress = std::ranges::find(session_.progress(), number, &CaptureProgress::table);
    const bool is_same_copy =
        progress != session_.progress().end() && progress->begun() && progress->ranges.front().lsn == chosen.at(number);
    if (!is_same_copy || late[number].is_incomplete() || (has_copied && deadline && CopyClock::now() >= *deadline)) continue;
    if (is_as_emitted(*table, *progress) && copy_table(*table, late[number], deadline)) has_copied = true;
    else log_.check_catalog_soon();
  }
  server_->run("COMMIT");
  return has_copied;
}

/// Returns the tables, each with the position at which its copy began. One that is locked would stop the log.
std::map<std::uint32_t, Lsn> DatabaseCopier::choose_tables() {
  constexpr std::size_t kMostTables = 500;
  const auto is_copying = [](const CaptureProgress& table) { return table.table != 0 && table.begun() && !table.copied; };
  if (std::ranges::none_of(session_.progress(), is_copying)) {
    server_.reset();
    old_writers_.clear();
    ready_.clear();
    return {};
  }
  if (!server_) {
    server_ = session_.connect(Connection::Mode::Queries);
    server_->run("SET lock_timeout = '10s'");
  }
  // A standby does not know what the open transactions of its primary write to, so they count for every table, as the relation 0.
  std::multimap<std::uint32_t, std::string> writers;
  std::set<std::uint32_t> locked;
  for (const Tuple& lock : server_->run(
           "SELECT relation, virtualtransaction, mode = 'AccessExclusiveLock' FROM pg_locks WHERE locktype = 'relation' AND mode ~ "
           "'^(Row|Access)Exclusive' AND database = (SELECT oid FROM pg_database WHERE datname = current_database()) UNION ALL "
           "SELECT 0, txid_snapshot_xmin(txid_current_snapshot())::text, false WHERE pg_is_in_recovery() AND "
           "txid_snapshot_xmin(txid_current_snapshot()) < txid_snapshot_xmax(txid_current_snapshot())")) {
    const auto relation = static_cast<std::uint32_t>(std::stoul(lock[0].value_or("0")));
    writers.emplace(relation, lock[1].value_or(""));
    if (lock[2] == "t") locked.insert(relation);
  }
  std::map<std::uint32_t, Lsn> chosen;
  bool has_new_table = false;
  for (const CaptureProgress& table : session_.progress()) {
    if (!is_copying(table) || has_old_writers(table, writers)) continue;
    has_new_table = ready_.emplace(table.table, table.ranges.front().lsn).second || has_new_table;
    const bool is_locked = locked.contains(table.table) ||
                           std::ranges::any_of(table.shape.leaves, [&](const LeafShape& leaf) { return locked.contains(leaf.number); });
    if (!is_locked && chosen.size() < kMostTables) chosen[table.table] = table.ranges.front().lsn;
  }
  if (has_new_table) {  // after it has decoded an old writer, a WAL sender may go on treating the table as unpublished
    log_.read_up_to(end_of_visible_log(*server_), {});
    log_.reconnect();
  }
  return chosen;
}

/// The log lacks what a transaction has written before its table was published, so the snapshots must see such a transaction.
bool DatabaseCopier::has_old_writers(const CaptureProgress& table, const std::multimap<std::uint32_t, std::string>& writers) {
  std::vector<std::uint32_t> relations = mapped(table.shape.leaves, &LeafShape::number);
  relations.push_back(0);
  std::set<std::string> current;
  for (const std::uint32_t relation : relations) {
    for (auto [writer, end] = writers.equal_range(relation); writer != end; ++writer) current.insert(writer->second);
  }
  if (!table.last_copied.empty()) current.clear();
  std::set<std::string>& old = old_writers_.try_emplace({table.table, table.ranges.front().lsn}, current).first->second;
  std::erase_if(old, [&](const std::string& writer) { return !current.contains(writer); });
  return !old.empty();
}

bool DatabaseCopier::copy_table(const SourceTable& table, const LateChanges& late, std::optional<CopyClock::time_point> deadline) {
  const auto found = std::ranges::find(session_.progress(), table.shape.number, &CaptureProgress::table);
  const DatabaseTables::HandOn hand_on = [this](Captured step) {
    log_.keep_alive();
    log_.hand_on(std::move(step));
  };
  const auto now = std::chrono::duration_cast<Duration>(std::chrono::system_clock::now().time_since_epoch());
  const RowCopy copy{*server_, session_,      hand_on, static_cast<std::size_t>(found - session_.progress().begin()),
                     table,    {now.count()}, late};
  bool is_unchanged = false;
  server_->run("SAVEPOINT copying");
  try {
    is_unchanged = copy.lock_unchanged();
    if (is_unchanged) copy.run(deadline);
  } catch (const ServerRefusal& refusal) {
    if (is_concurrent_ddl(refusal) || options_.table_errors == TableErrors::Fail) throw;
    server_->go_on();
    log_.tables().refuse(copy.index, refusal.what());
  }
  server_->run("ROLLBACK TO copying; RELEASE copying");
  return is_unchanged;
}

bool is_concurrent_ddl(const ServerRefusal& refusal) {
  const std::string& state = refusal.report().state;
  return state == "42P01" || state == "42703" || state == "3F000";
}

}  // namespace weir::postgres
