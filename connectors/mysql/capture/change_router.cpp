#include <weir/mysql/change_router.hpp>

#include <algorithm>

#include <weir/base/mapped.hpp>

namespace weir::mysql::cdc {
namespace {

using binlog::LoggedColumn;

/// Counts the rows or statements of a divisible transaction, to skip those that were emitted before a restart.
class ReplayFilter {
 public:
  ReplayFilter() = default;
  ReplayFilter(LogPosition& position, ChangeRouter::Transaction& transaction, const std::string& counter)
      : seen_(&transaction.seen[counter]), emitted_(&position.partial[transaction.gtid->text()][counter]) {}

  bool admits_next() {
    if (seen_ == nullptr) return true;
    if (++*seen_ <= *emitted_) return false;
    *emitted_ = *seen_;
    return true;
  }

 private:
  std::uint64_t* seen_ = nullptr;
  std::uint64_t* emitted_ = nullptr;
};

binlog::CharContent content_of(const Column& column) {
  using enum binlog::CharContent;
  return column.is_text() ? Text : column.type == "uuid" ? Uuid : column.type.starts_with("inet") ? Address : Binary;
}

/// The schema in a table map with full metadata. An earlier schema supplies the types that the log shows as BINARY, and former names.
TableSchema logged_schema(const std::vector<LoggedColumn>& logged, const TableSchema& stale, const SourceServer& server) {
  TableSchema described;
  described.key = stale.key;
  for (const LoggedColumn& column : logged) {
    const auto old = stale.find(column.name);
    const Column fresh = column_of(column, server.collation(column.collation));
    const bool is_unchanged = old && stale.columns[*old].matches(column) && stale.columns[*old].collation == fresh.collation;
    described.columns.push_back(is_unchanged ? stale.columns[*old] : fresh);
  }
  std::erase_if(described.key, [&](const std::string& column) { return !described.find(column); });
  return described;
}

bool has_cascading_children(const CaptureSession& session, const TableName& parent) {
  const auto cascades = [&](const ForeignKey& key) { return key.cascades() && key.parent == parent; };
  return std::ranges::any_of(session.state.tables,
                             [&](const auto& table) { return std::ranges::any_of(table.second.schema.foreign_keys, cascades); });
}

}  // namespace

void ChangeRouter::route(const binlog::Event& event, Transaction& transaction) {
  if (event.has_rows()) {
    route_rows(event, transaction);
    transaction.skip_rows = 0;
  } else if (event.is_query()) {
    if (!transaction.is_divisible || ReplayFilter(session_.state.position, transaction, "statements").admits_next())
      schemas_.apply(binlog::parse_query(event));
  } else if (MappedTable& mapped = tables_[binlog::table_number(event)]; mapped.body != event.body) {
    mapped.body = event.body;
    mapped.version = 0;
  }
}

void ChangeRouter::trim_cache() {
  constexpr std::size_t kMaxTables = 10'000;  // a table gets a new number whenever the server opens it again
  if (tables_.size() > kMaxTables) tables_.clear();
}

/// Empty if no scan needs the rows.
std::optional<TableSchema> ChangeRouter::schema_for(const TableName& name, const std::vector<LoggedColumn>& logged) {
  const TrackedTable* table = session_.find(name);
  if (!table->exists || (table->is_known && !table->schema.matches(logged))) {
    session_.capture.warn_once("table '" + name.text() + "' was altered by a statement that is not in the binary log");
    schemas_.invalidate(name);
  }
  schemas_.resolve();
  table = session_.find(name);
  const auto is_suspended = [](const auto& scan) { return scan.second.is_suspended(); };
  if (table == nullptr || std::ranges::all_of(table->scans, is_suspended)) return std::nullopt;
  if (table->is_known && table->schema.matches(logged)) return table->schema;
  if (table->is_known) schemas_.policy().on_unknown_schema(session_.edit(name));
  if (!table->has_emitted_rows()) {
    if (table->is_kept()) KeepingPolicy(session_).on_missed_changes(session_.edit(name));
    return std::nullopt;
  }
  if (logged.front().name.empty())
    throw session_.capture.lost(
        "table '" + name.text() + "' of " + session_.server.title(), PositionLoss::Replaced,
        "the columns that it had at " + session_.offset.text() +
            " are unknown, because it was altered later and the log was written without binlog_row_metadata = FULL");
  TrackedTable described = *table;
  described.schema = logged_schema(logged, table->schema, session_.server);
  schemas_.policy().check_scans(described);
  return described.schema;
}

/// What the log says about a column takes precedence over the schema.
binlog::ImageDecoder ChangeRouter::make_decoder(const RowShape& shape, const std::vector<LoggedColumn>& logged) {
  SourceServer& server = session_.server;
  std::vector<binlog::ImageColumn> images = mapped(logged, [](const LoggedColumn& column) { return binlog::ImageColumn{column}; });
  for (std::size_t index = 0; index < shape.columns.size(); ++index) {
    const Column& column = shape.columns[index];
    binlog::ImageColumn& image = images[shape.sources[index]];
    LoggedColumn& format = image.logged;
    image.is_wanted = true;
    image.content = content_of(column);
    if (column.is_text())
      image.characters = server.character_set(format.collation != 0 ? server.collation(format.collation) : column.collation);
    format.is_unsigned = format.is_unsigned.value_or(column.is_unsigned);
    for (std::string& label : format.labels) label = server.to_utf8(label, format.collation);
    if (format.labels.empty()) format.labels = column.labels;
  }
  return binlog::ImageDecoder(std::move(images));
}

void ChangeRouter::bind(MappedTable& mapped) {
  const ServerDialect& dialect = session_.server.dialect();
  const binlog::TableMap map = binlog::parse_table_map({.body = mapped.body});
  mapped.name = {dialect.folded(map.database), dialect.folded(map.table)};
  mapped.bindings.clear();
  schemas_.discover(mapped.name);
  const TrackedTable* table = session_.find(mapped.name);
  if (table == nullptr || table->scans.empty()) return;
  const auto logged = binlog::parse_columns(map, dialect.is_mariadb ? binlog::Dialect::MariaDb : binlog::Dialect::MySql);
  const std::optional<TableSchema> schema = schema_for(mapped.name, logged);
  if (!schema) return;
  for (const auto& [name, progress] : table->scans) {
    const Scan& scan = session_.scan(name);
    const bool mirrors_by_key = scan.is_mirror && !schema->key.empty();
    if (progress.is_copying && progress.order_columns.empty() && !mirrors_by_key) continue;
    const auto shape = KeepingPolicy(session_).shape_of(scan, mapped.name, *schema, progress);
    mapped.bindings.push_back({&progress, shape, make_decoder(*shape, logged), CopyOrder(progress, *shape), mirrors_by_key});
  }
}

void ChangeRouter::route_rows(const binlog::Event& event, Transaction& transaction) {
  const binlog::RowImages rows = binlog::parse_rows(event);
  if (rows.images.rest.empty() && rows.is_complete) return;  // it only marks the end of a statement
  const auto found = tables_.find(binlog::table_number(event));
  if (found == tables_.end()) binlog::fail_malformed("a row event has no table map");
  MappedTable& mapped = found->second;
  if (mapped.version != session_.version) bind(mapped);
  if (std::exchange(mapped.version, session_.version) != session_.version) mapped.has_cascade_effects = cascades_.has_effects(mapped.name);
  const bool checks_keys = rows.has_before && !rows.skips_foreign_keys;
  if (checks_keys && mapped.has_cascade_effects && mapped.bindings.empty())
    cascades_.on_undecoded_change(mapped.name, rows.has_after ? CascadeEffects::Change::Update : CascadeEffects::Change::Delete);
  if (checks_keys && !rows.has_after) cascades_.on_any_deletion(mapped.name);
  if (window && mapped.bindings.empty() && rows.has_before && window->ancestors.contains(mapped.name)) window->is_incomplete = true;
  if (mapped.bindings.empty()) return;
  if (!rows.is_complete) return schemas_.policy().on_unreadable_write(session_.edit(mapped.name), "binlog_row_image = FULL");
  for (Binding& binding : mapped.bindings) {
    if (binding.shape->cascades && !binding.shape->is_kept && !rows.has_before) continue;  // an insertion does not cascade
    if (rows.columns != binding.decoder.columns()) binlog::fail_malformed("a row event does not match its table map");
    ChangeGroup& group =
        session_.batch.groups.emplace_back(ChangeGroup{binding.shape, {event.seconds * std::int64_t{1000}}, {}, rows.skips_foreign_keys});
    if (binding.shape->scan->reads_events) {
      const LogPosition& start = session_.state.position;
      group.transaction = transaction.gtid->number != 0 ? transaction.gtid->text() : LogOffset{start.file, start.offset}.text();
    }
    const std::size_t entries = session_.batch.entries.size();
    decode(mapped, binding, rows, transaction);
    if (session_.batch.entries.size() == entries) session_.batch.groups.pop_back();
  }
  cascades_.restart_copies();
}

void ChangeRouter::decode(const MappedTable& mapped, Binding& binding, binlog::RowImages rows, Transaction& transaction) {
  ReplayFilter filter;
  if (transaction.is_divisible)
    filter = {session_.state.position, transaction, binding.shape->name.text() + '\0' + binding.shape->scan->name};
  std::vector<RowPair> during_copy;
  for (std::uint64_t row = 0; !rows.images.rest.empty(); ++row) {
    change_.before.clear();
    change_.after.clear();
    if (rows.has_before) binding.decoder.decode(rows.images, change_.before);
    if (rows.has_partial_json) binding.decoder.decode_partial(rows.images, change_.before, change_.after);
    else if (rows.has_after) binding.decoder.decode(rows.images, change_.after);
    if (!filter.admits_next() || row < transaction.skip_rows) continue;
    if (mapped.has_cascade_effects && rows.has_before && !rows.skips_foreign_keys)
      cascades_.on_change(mapped.name, binding.shape.get(), change_.before, change_.after);
    if (window && may_cascade_into_window(*binding.shape, change_)) window->is_incomplete = true;
    if (binding.progress->is_copying) during_copy.push_back(change_);
    else emit(change_.before, change_.after);
  }
  if (!during_copy.empty()) route_during_copy(binding, during_copy);
}

void ChangeRouter::route_during_copy(Binding& binding, const std::vector<RowPair>& changes) {
  std::vector<std::string> keys;
  for (const auto& [before, after] : changes) {
    if (!before.empty()) keys.push_back(binding.order.key_of(before));
    if (!after.empty()) keys.push_back(binding.order.key_of(after));
  }
  const std::string& last = binding.progress->last_key;
  const std::vector<bool> copied =
      last.empty() ? std::vector<bool>(keys.size()) : binding.order.at_most(keys, last, session_.server.connection());
  std::size_t next = 0;
  const auto if_copied = [&](std::string_view row, std::string_view newest) {
    if (row.empty() || copied[next++]) return row;
    record_in_window(binding, keys[next - 1], newest);
    return std::string_view();
  };
  for (const auto& [before, after] : changes) {
    const std::string_view old_row = if_copied(before, {});
    const std::string_view new_row = if_copied(after, after);
    // A mirror needs every change that removes a key, for its cascades and tombstones. A row that was not copied yet is inserted first,
    // so that a changelog never retracts a row that it has not had.
    const bool removes_key = binding.mirrors_by_key && !before.empty() && (after.empty() || binding.shape->changes_key(before, after));
    if (removes_key && old_row.empty()) emit({}, before);
    if (removes_key) emit(before, after.empty() || has_cascading_children(session_, binding.shape->name) ? after : new_row);
    else if (!old_row.empty() || !new_row.empty()) emit(old_row, new_row);
  }
}

bool ChangeRouter::may_cascade_into_window(const RowShape& shape, const RowPair& change) const {
  const auto ancestor = window->ancestors.find(shape.name);
  return ancestor != window->ancestors.end() && !change.before.empty() && may_cascade(ancestor->second, shape, change.before, change.after);
}

void ChangeRouter::record_in_window(Binding& binding, const std::string& key, std::string_view row) {
  constexpr std::size_t kMaxBytes = 64 << 20;  // after a larger transaction, the chunk is read again
  constexpr std::size_t kEntryBytes = 100;
  if (!window || window->progress != binding.progress) return;
  window->bytes += kEntryBytes + key.size() + row.size();
  if (binding.order.is_hashed() || window->bytes > kMaxBytes) window->is_incomplete = true;
  else window->rows[key] = row;
}

void ChangeRouter::emit(std::string_view before, std::string_view after) {
  session_.batch.add(before.empty()  ? DatabaseAction::Insert
                     : after.empty() ? DatabaseAction::Delete
                                     : DatabaseAction::Update,
                     before, after);
}

}  // namespace weir::mysql::cdc
