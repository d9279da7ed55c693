#include <weir/postgres/database_log.hpp>

#include <algorithm>

#include <weir/base/mapped.hpp>
#include <weir/postgres/source_types.hpp>

namespace weir::postgres {
namespace {

/// An idle server may leave the end of its log unflushed for many seconds. The commit of an empty transaction makes it flush.
void request_flush(Connection& server, Lsn lsn) {
  server.run(std::string("SELECT txid_current() WHERE ") + kLogEnd + " < " + quote_text(lsn_text(lsn)));
}

std::string packed_tuple(const databases::TableDefinition& table, const Tuple& tuple, const std::vector<std::size_t>& absent = {}) {
  std::string row;
  for (std::size_t column = 0; column < table.columns.size(); ++column) {
    if (std::ranges::binary_search(absent, column)) databases::pack_absent(row);
    else pack_column(row, table.columns[column].type.kind, tuple.at(column));
  }
  return row;
}

}  // namespace

/// An asynchronous commit is visible before it is flushed. The insert position may lie behind a page header of up to 40 bytes, which an
/// idle log never reaches.
Lsn end_of_visible_log(Connection& server) {
  constexpr Lsn kPageHeaderBytes = 40;
  constexpr Lsn kPageBytes = 8192;
  const auto end = server.value("SELECT CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_insert_lsn() END");
  const Lsn lsn = parse_lsn(end.value_or(""));
  return lsn % kPageBytes <= kPageHeaderBytes ? lsn - lsn % kPageBytes : lsn;
}

DatabaseLog::DatabaseLog(CaptureSession& session, LogPlaces& places, const DatabaseLogParts& parts)
    : LogReader(session, places), parts_(parts), tables_(session, parts.options, [this](Captured step) {
        if (std::holds_alternative<CaptureStep::Invalidated>(step.step.what)) check_catalog_soon();
        hand_on(std::move(step));
      }) {
  start();
  check_tables();
}

void DatabaseLog::read_for(Duration time) {
  read_until([end = Clock::now() + time] { return Clock::now() >= end; });
}

void DatabaseLog::catch_up() {
  add_check();
  read_until([&, end = pending_.back().lsn] { return received() >= end; });
}

std::map<std::uint32_t, LateChanges> DatabaseLog::read_up_to(Lsn end, const TransactionSnapshot& snapshot) {
  request_flush(queries(), end);
  copied_snapshot_ = &snapshot;
  read_until([&] { return received() >= end; });
  copied_snapshot_ = nullptr;
  return std::exchange(late_, {});
}

void DatabaseLog::reconnect() {
  close();
  logged_.clear();
  start();
}

std::vector<Captured> DatabaseLog::read_catalog() {
  if (pending_.empty()) add_check();
  else parts_.publication.update(queries());  // a published table that has lost its key rejects updates
  return {};
}

void DatabaseLog::add_check() {
  PendingCheck check{parts_.publication.update(queries()), tables_.emitted()};
  check.lsn = std::max(end_of_visible_log(queries()), progress(0).place.lsn);
  request_flush(queries(), check.lsn);
  pending_.push_back(std::move(check));
}

void DatabaseLog::begin(const Transaction& transaction) {
  while (!probe_.has_seen(transaction.xid)) {
    session().pause(probe_.pause());
    keep_alive();
    check_tables();
  }
}

void DatabaseLog::check_tables() {
  constexpr const char* kTables =
      "(SELECT count(*) || ' ' || sum(xmin::text::bigint) FROM (SELECT xmin FROM pg_class WHERE relkind IN ('r', 'p') AND "
      "relpersistence <> 't' UNION ALL SELECT xmin FROM pg_namespace WHERE nspname !~ '^pg_') named)";
  if (!probe_.has_changed(queries(), kTables)) return;
  hand_on({{0, CaptureStep::CopyResumes{}}});
  add_check();
  pending_.back().is_awaited = true;
}

void DatabaseLog::reach(Lsn lsn) {
  while (!pending_.empty() && lsn >= pending_.front().lsn) {
    const PendingCheck check = std::move(pending_.front());
    pending_.pop_front();
    tables_.follow(connection(), check.state, check.emitted);
    update_consistency();
  }
}

void DatabaseLog::update_consistency() {
  const auto is_awaited = [](const CaptureProgress& table) { return !table.copied && !table.in_background; };
  const SlotProgress& all = session().progress();
  const bool has_copied = all.front().copied || all.front().was_copied;
  const bool awaits_copy = std::any_of(all.begin() + kFirstTable, all.end(), is_awaited);
  if (!awaits_copy && std::ranges::none_of(pending_, &PendingCheck::is_awaited)) waiting_since_.reset();
  else if (!waiting_since_ && has_copied) waiting_since_ = Clock::now();
  // The log may be far behind the catalog, so that wait is always limited.
  if (waiting_since_ && Clock::now() >= *waiting_since_ + parts_.options.copy_wait.value_or(kMirrorCopyWait)) {
    for (PendingCheck& check : pending_) check.is_awaited = false;
    for (std::size_t index = kFirstTable; parts_.options.copy_wait && index < all.size(); ++index) {
      if (!is_awaited(all[index])) continue;
      hand_on({{index, CaptureStep::Backgrounded{}}});
      hand_on({{index, CaptureStep::Notice{CaptureStep::Notice::Kind::Caution,
                                           "the copy of table '" + table_name_of(all[index]) + "' continues in the background"}}});
    }
  }
  if (!all.front().copied && (has_copied || !awaits_copy) && std::ranges::none_of(pending_, &PendingCheck::is_awaited))
    hand_on({{0, CaptureStep::CopyEnds{}}});
}

void DatabaseLog::describe(std::size_t /*index*/, const LogMessage& columns) { remember(columns); }

/// The server describes a table only once, which may be before the catalog shows it.
void DatabaseLog::describe_other(const LogMessage& columns) { remember(columns); }

void DatabaseLog::remember(const LogMessage& columns) {
  LoggedTable& table = logged_[columns.tables.at(0)];
  table.columns = columns.columns;
  table.name = {columns.schema, columns.name};
  table.bound.clear();
}

/// A check of the catalog would miss a partition that is added and removed before it.
void DatabaseLog::take_partition(std::size_t index, const LogMessage& columns, const Transaction& transaction) {
  const std::uint32_t partition = columns.tables.at(0);
  const CaptureProgress& table = progress(index);
  if (!table.begun() || !table.shape.partitioned || transaction.lsn < table.place.lsn || table.shape.leaf(partition) != nullptr) return;
  hand_on({{index, CaptureStep::NewPartition{transaction.xid, partition}}});
}

/// The probe has seen this transaction, so the latest check has the rename. Earlier ones may lack it, and would undo it.
void DatabaseLog::follow_name(std::size_t index, const TableNames::Name& name) {
  if (name == TableNames::Name::of(databases::unpack_definition(progress(index).definition))) return;
  if (pending_.empty()) add_check();
  pending_.back().is_awaited = std::ranges::any_of(pending_, &PendingCheck::is_awaited);
  pending_.erase(pending_.begin(), pending_.end() - 1);
  const SourceTables& later = pending_.back().state.tables;
  // A table that is not selected under this name, but is under a later one, needs the change.
  if (parts_.catalog.selects(name.schema, name.name)) tables_.names().follow_log(index, name, later);
  else if (!later.contains(progress(index).table)) tables_.names().drop(index);
}

void DatabaseLog::bind(std::size_t index) {
  LoggedTable& table = logged(index);
  const auto typed = [&](const LoggedColumn& column) {
    return databases::ColumnDefinition{column.name, parts_.catalog.type_of(queries(), column.type)};
  };
  const std::vector<databases::ColumnDefinition> columns = mapped(table.columns, typed);
  tables_.schema().follow_log(index, columns, parts_.catalog.find(queries(), progress(index).table).get());
  table.bound = progress(index).definition;
  table.definition = databases::unpack_definition(table.bound);
  table.id = table.definition.id();
  table.key.clear();
  for (const std::uint32_t place : table.definition.key) {
    const databases::ColumnDefinition& key = table.definition.columns[place];
    const auto found = static_cast<std::size_t>(std::ranges::find(table.columns, key.name, &LoggedColumn::name) - table.columns.begin());
    if (found < columns.size() && table.columns[found].identifies && columns[found].type == key.type) table.key.push_back(found);
  }
  if (table.key.size() == table.definition.key.size()) return;
  table.key.clear();
  tables_.schema().invalidate(index, "its replica identity changed");
}

/// The log does not show that a NOT NULL constraint was dropped.
void DatabaseLog::allow_nulls(std::size_t index, const LogMessage& change) {
  LoggedTable& table = logged(index);
  for (std::size_t column = 0; change.after && column < change.after->size(); ++column) {
    if ((*change.after)[column] || std::ranges::binary_search(change.unchanged, column)) continue;
    if (!std::exchange(table.definition.columns.at(column).nullable, true)) tables_.schema().define(index, table.definition);
  }
}

RowKey DatabaseLog::key_of(const LoggedTable& table, const Tuple& row) {
  return mapped(table.key, [&](std::size_t column) { return row.at(column).value_or(""); });
}

std::string DatabaseLog::packed_key(const LoggedTable& table, const Tuple& row) {
  const std::vector<std::uint32_t>& key = table.definition.key;
  std::string packed;
  for (std::uint32_t column = 0; column < table.definition.columns.size(); ++column) {
    const auto part = static_cast<std::size_t>(std::ranges::find(key, column) - key.begin());
    if (part == key.size()) databases::pack_absent(packed);
    else pack_column(packed, table.definition.columns[column].type.kind, row.at(table.key[part]));
  }
  return packed;
}

/// Whether a target can apply the change to the rows that were emitted. If not, a copy will bring the row.
bool DatabaseLog::is_applicable(std::size_t index, const LogMessage& change) {
  const LoggedTable& table = logged(index);
  const CaptureProgress& copy = progress(index);
  if (table.key.empty() && change.kind != LogMessage::Kind::Insert && !change.whole_before)
    tables_.schema().invalidate(index, "its replica identity changed");
  if (!copy.copied && copy.last_copied.empty()) return false;
  if (!copy.begun() || copy.copied || !change.after || change.unchanged.empty()) return copy.begun();
  const auto was_copied = [&](const Tuple& row) {
    return !KeyOrder(copy.shape.key, copy.order).is_behind(key_of(table, row), copy.last_copied, connection());
  };
  if (was_copied(change.before ? *change.before : *change.after)) return true;
  if (was_copied(*change.after))
    tables_.schema().invalidate(index, "a row with large values changed its key while the copy was interrupted");
  return false;
}

std::optional<DatabaseChange> DatabaseLog::record_of(std::size_t index, const LogMessage& change) {
  const LoggedTable& table = logged(index);
  if (change.kind == LogMessage::Kind::Truncate) return DatabaseChange{DatabaseAction::Truncate, table.id};
  if (!is_applicable(index, change)) {
    if (table.key.empty() || progress(index).is_empty || !change.before) return std::nullopt;
    if (change.after && key_of(table, *change.before) == key_of(table, *change.after)) return std::nullopt;
    return DatabaseChange{DatabaseAction::Delete, table.id, packed_key(table, *change.before)};
  }
  return full_record_of(index, change);
}

/// The server marks an old row as whole by the replica identity of a partitioned table, but fills it by that of the partition.
DatabaseChange DatabaseLog::full_record_of(std::size_t index, const LogMessage& change) {
  const LoggedTable& table = logged(index);
  const auto is_full = [](const LeafShape& leaf) { return leaf.identity == ReplicaIdentity::Full; };
  const CaptureProgress& known = progress(index);
  const bool are_leaves_full =
      !known.shape.partitioned || (known.new_partitions.empty() && std::ranges::all_of(known.shape.leaves, is_full));
  const bool is_whole = change.whole_before && (are_leaves_full || table.key.empty());
  allow_nulls(index, change);
  DatabaseChange record{change.after ? DatabaseAction::Update : DatabaseAction::Delete, table.id};
  if (change.kind == LogMessage::Kind::Insert) record.action = DatabaseAction::Insert;
  if (change.before) record.before = is_whole ? packed_tuple(table.definition, *change.before) : packed_key(table, *change.before);
  if (change.after) record.after = packed_tuple(table.definition, *change.after, change.unchanged);
  return record;
}

void DatabaseLog::note_late_change(std::size_t index, const LogMessage& change) {
  const LoggedTable& table = logged(index);
  LateChanges& late = late_[progress(index).table];
  if (change.kind == LogMessage::Kind::Truncate) return late.add_truncation();
  const DatabaseChange record = full_record_of(index, change);
  if (table.key.empty()) return late.add(record);
  const RowKey old_key = change.before ? key_of(table, *change.before) : RowKey();
  const RowKey new_key = change.after ? key_of(table, *change.after) : RowKey();
  late.add(old_key == new_key ? RowKey() : old_key, new_key, record.after.view());
}

void DatabaseLog::decode(std::size_t index, const LogMessage& change, const Transaction& transaction) {
  LoggedTable& table = logged(index);
  table.place = {transaction.lsn, table.place.lsn == transaction.lsn ? table.place.steps + 1 : 1};
  if (table.place <= progress(index).place || progress(index).definition.empty()) return;
  if (const auto name = std::exchange(table.name, std::nullopt)) {
    const SlotProgress& all = session().progress();
    const std::uint32_t number = all[index].table;
    follow_name(index, *name);
    index = static_cast<std::size_t>(std::ranges::find(all, number, &CaptureProgress::table) - all.begin());
    if (index == all.size()) return;
  }
  if (table.bound != progress(index).definition) bind(index);
  const PostgresAction action = change.kind == LogMessage::Kind::Truncate ? PostgresAction::Truncate
                                : change.kind == LogMessage::Kind::Insert ? PostgresAction::Insert
                                                                          : PostgresAction::Update;
  Captured captured{.step = {index, CaptureStep::Logged{table.place, transaction, action}}, .change = record_of(index, change)};
  if (captured.change) captured.change->committed = transaction.committed;
  hand_on(std::move(captured));
  if (copied_snapshot_ != nullptr && progress(index).begun() && !progress(index).copied && !copied_snapshot_->sees(transaction.xid))
    note_late_change(index, change);
}

}  // namespace weir::postgres
