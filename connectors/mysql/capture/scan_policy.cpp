#include <weir/mysql/scan_policy.hpp>

#include <algorithm>
#include <array>

#include <weir/base/operator_warning.hpp>
#include <weir/connectors/connector_terms.hpp>
#include <weir/connectors/scan_fault.hpp>
#include <weir/connectors/source_problems.hpp>
#include <weir/connectors/table_difference.hpp>
#include <weir/mysql/copy_order.hpp>
#include <weir/mysql/server_zone.hpp>

namespace weir::mysql::cdc {
namespace {

using databases::TableDefinition;

void restart_mirror_copy(ScanProgress& progress) {
  if (progress.is_suspended()) return;
  progress = {.is_copying = true, .definition = std::move(progress.definition), .in_background = progress.in_background};
}

const databases::ColumnDefinition* column_named(const TableDefinition& table, const std::string& name) {
  const auto found = std::ranges::find_if(table.columns, [&](const auto& column) { return equals_ignoring_case(column.name, name); });
  return found == table.columns.end() ? nullptr : &*found;
}

/// The columns that a scan reads, under the scan's names for them.
TableDefinition scanned_columns(const TrackedTable& table, const Scan& scan) {
  const TableDefinition whole = table.schema.definition(table.name);
  TableDefinition scanned;
  for (const std::string& name : scan.columns) {
    if (const auto position = table.schema.follow(name)) scanned.columns.emplace_back(whole.columns[*position]).name = name;
  }
  return scanned;
}

[[noreturn]] void refuse_stale_rows(const Scan& scan, const std::string& cause) {
  throw PermanentFailure(cause + "; to continue with rows that may differ from the table, set 'scan.unlogged-changes' = 'warn'",
                         databases::of_table(scan.name));
}

std::string column_title(const std::string& column, const TableName& table) {
  return "column '" + column + "' of table '" + table.text() + "'";
}

}  // namespace

bool is_shadow_table(std::string_view name) {
  constexpr auto kSuffixes = std::to_array<std::string_view>({"_gho", "_ghc", "_del", "_new", "_old"});
  return name.starts_with('_') && std::ranges::any_of(kSuffixes, [&](std::string_view suffix) { return name.ends_with(suffix); });
}

TableDefinition ScanPolicy::definition_of(const TrackedTable& table) const {
  TableDefinition definition = table.schema.definition(table.name);
  definition.product = session_.server.product();
  definition.server = session_.server.identity();
  for (const ForeignKey& key : table.schema.foreign_keys) {
    if (!key.cascades() || session_.server.logs_cascades() || key.parent.database != table.name.database) continue;
    definition.cascades.push_back(
        {key.columns, databases::table_id({}, key.parent.table), key.parent_columns, key.on_delete, key.on_update});
  }
  return definition;
}

void ScanPolicy::on_schema(TrackedTable& table, const std::vector<std::string>& rewritten) {
  ++session_.version;
  keeping_.on_schema(table, rewritten);
  check_scans(table, rewritten);
  for (auto& [name, progress] : table.scans) {
    const Scan& scan = session_.scan(name);
    if (progress.last_key.empty()) progress.order_columns.clear();
    if (scan.is_mirror) announce(table, scan, progress, rewritten);
    else progress.definition = databases::pack_definition(scanned_columns(table, scan));
  }
}

void ScanPolicy::check_scans(const TrackedTable& table, const std::vector<std::string>& rewritten) {
  for (const auto& [name, progress] : table.scans) {
    const Scan& scan = session_.scan(name);
    if (scan.reads_parents()) continue;
    warn_of_limits(table, scan);
    if (scan.is_mirror) continue;
    if (!CopyOrder::is_valid(progress, table.schema))
      throw session_.capture.lost("table '" + table.name.text() + "'", PositionLoss::Replaced, "its key was altered during the snapshot");
    check_columns(table, scan, progress, rewritten);
    if (scan.assumed_zone) check_zone(table, scan, progress);
  }
}

void ScanPolicy::announce(const TrackedTable& table, const Scan& scan, ScanProgress& progress, const std::vector<std::string>& rewritten) {
  if (progress.is_suspended()) return;
  const TableDefinition definition = definition_of(table);
  const bool is_incompatible = !progress.definition.empty() && needs_copy(databases::unpack_definition(progress.definition), definition);
  if (is_incompatible || !rewritten.empty() || !CopyOrder::is_valid(progress, table.schema)) restart_mirror_copy(progress);
  const std::string packed = databases::pack_definition(definition);
  if (std::exchange(progress.definition, packed) != packed) session_.emit(scan, table.name, DatabaseAction::Define, packed);
  if (progress.is_copying && !std::exchange(progress.has_sent_copy_begin, true)) session_.emit(scan, table.name, DatabaseAction::CopyBegin);
}

void ScanPolicy::check_columns(const TrackedTable& table, const Scan& scan, const ScanProgress& progress,
                               const std::vector<std::string>& rewritten) {
  const bool has_history = (progress.has_rows() || (progress.keeps_rows && progress.has_copied_rows)) && !progress.definition.empty();
  const TableDefinition before = has_history ? databases::unpack_definition(progress.definition) : TableDefinition();
  const TableDefinition after = scanned_columns(table, scan);
  for (const std::string& name : scan.columns) {
    const auto* old = column_named(before, name);
    const auto* now = column_named(after, name);
    const std::string title = column_title(name, table.name);
    if (now == nullptr && old != nullptr) {
      throw PermanentFailure(title + " was dropped; " + term::kRemoveColumn.text() + ", and resume the job",
                             databases::of_table(scan.name, name, term::kRemoveColumn));
    }
    if (now == nullptr) {
      session_.capture.warn_once(title + " does not exist, and is NULL until it is added");
      continue;
    }
    const std::string& current = table.schema.columns[table.schema.follow(name).value()].name;
    if (!equals_ignoring_case(current, name))
      session_.capture.warn_once((title + " was renamed, and is read from '").append(current).append("'"));
    const bool keeps_values = old != nullptr ? (old->id == now->id || now->id == 0) && is_widening(old->type, now->type) : !now->backfill;
    if (!has_history || progress.keeps_rows || (keeps_values && std::ranges::count(rewritten, current) == 0)) continue;
    const std::string text = title + " may have new values that are not in the binary log";
    if (scan.refuses_stale_rows) refuse_stale_rows(scan, text);
    session_.edit(table.name).scans.at(scan.name).has_stale_rows = true;
    report_unlogged(text + "; the rows that were read keep their old values");
  }
}

/// Two cases get only a warning. A scan that has emitted rows must keep its zone, so that its retractions match them. And the clients of a
/// server in UTC commonly choose their own zone, as this job does.
void ScanPolicy::check_zone(const TrackedTable& table, const Scan& scan, const ScanProgress& progress) {
  using databases::TypeKind;
  const auto converted = std::ranges::find_if(scan.columns, [&](const std::string& name) {
    const auto position = table.schema.follow(name);
    if (!position) return false;
    const TypeKind kind = table.schema.columns[*position].kind();
    return std::ranges::count(scan.instant_columns, name) > 0 ? kind == TypeKind::Timestamp || kind == TypeKind::Date
                                                              : kind == TypeKind::Instant;
  });
  if (converted == scan.columns.end()) return;
  const auto mismatch = find_zone_mismatch(session_.server.connection(), scan.assumed_zone);
  if (!mismatch) return;
  const std::string text = mismatch->text + "; set 'server-time-zone' to the zone in which to read " + column_title(*converted, table.name);
  if (progress.has_rows() && !progress.definition.empty()) session_.capture.warn_once(text + ", and start over if that changes its values");
  else if (mismatch->is_server_utc) session_.capture.warn_once(text);
  else throw PermanentFailure(text, databases::of_table(scan.name, *converted));
}

void ScanPolicy::warn_of_limits(const TrackedTable& table, const Scan& scan) {
  for (const ForeignKey& key : table.schema.foreign_keys) {
    const TrackedTable* const parent = session_.find(key.parent);
    const bool is_skipped = parent != nullptr && parent->scans.contains(scan.name) && parent->scans.at(scan.name).is_suspended();
    if (!key.cascades() || session_.server.logs_cascades() || (scan.is_mirror && session_.selects(scan, key.parent) && !is_skipped))
      continue;
    if (!scan.is_mirror && table.scans.at(scan.name).keeps_rows && session_.can_follow(table.name, key)) continue;
    const std::string text = "table '" + table.name.text() + "' has a cascading foreign key to '" + key.parent.text() +
                             "'; the server does not log cascaded changes, so the job will miss them";
    if (scan.refuses_stale_rows) refuse_stale_rows(scan, text);
    session_.capture.warn_once(text);
  }
  for (const Column& column : table.schema.columns) {
    const auto may_be_garbled = [](const std::string& label) { return label.find('?') != std::string::npos; };
    if (column.collation.starts_with("utf8mb4") && std::ranges::any_of(column.labels, may_be_garbled))
      session_.capture.warn_once(column_title(column.name, table.name) +
                                 " has a label with '?'; if that stands for a four-byte character, set binlog_row_metadata = FULL");
  }
}

/// The mirror misses changes of the table, and so also their cascades.
void ScanPolicy::copy_mirror_again(TrackedTable& table) {
  ++session_.version;
  for (const auto& [name, progress] : table.scans) {
    if (!session_.scan(name).is_mirror) continue;
    for (const auto& [key, other] : session_.state.tables) {
      if (!other.scans.contains(name) || (&other != &table && !session_.ancestors(other).contains(table.name))) continue;
      TrackedTable& affected = session_.edit(other.name);
      restart_mirror_copy(affected.scans[name]);
      if (affected.is_known) on_schema(affected);
    }
  }
}

void ScanPolicy::on_unknown_schema(TrackedTable& table) { copy_mirror_again(table); }

void ScanPolicy::on_create(TrackedTable& table, const Scan& scan) {
  const auto [entry, is_new] = table.scans.try_emplace(scan.name);
  ScanProgress& progress = entry->second;
  if (progress.keeps_rows) keeping_.retract(table.name, scan, progress);
  const bool keeps_rows = !scan.reads_parents() && scan.keeping != databases::RowKeeping::Never && (is_new || progress.keeps_rows);
  progress = {.has_stale_rows = progress.has_stale_rows, .keeps_rows = keeps_rows};
}

/// For a kept table that is dropped or renamed. A scan of one table keeps its rows until another table takes the name, as in a swap or a
/// restore. Returns true if the progress stays.
bool ScanPolicy::leave_name(const TableName& name, const Scan& scan, ScanProgress& progress, const std::string& event) {
  if (scan.reads_parents() || !scan.is_one_table()) {
    keeping_.retract(name, scan, progress);
    return false;
  }
  progress.has_stale_rows = progress.has_rows();
  warn(session_.capture.name, "table '" + name.text() + "' " + event + "; its rows stay in the results until another table takes its name");
  return true;
}

void ScanPolicy::on_rename(TrackedTable& from, TrackedTable& to) {
  for (const Scan& scan : session_.options.scans) {
    const auto old = from.scans.find(scan.name);
    const bool was_read = old != from.scans.end();
    const bool is_read = session_.selects(scan, to.name);
    const bool is_kept = was_read && (old->second.keeps_rows || scan.reads_parents());
    if (is_read) {
      const ScanProgress unread{.is_copying = scan.is_mirror || !scan.skips_snapshot};
      const auto [successor, is_new] = to.scans.try_emplace(scan.name, was_read && !is_kept ? old->second : unread);
      if (!is_new && successor->second.keeps_rows) keeping_.copy_again(to, scan, "was replaced by '" + from.name.text() + "'");
    }
    if (is_kept && !leave_name(from.name, scan, old->second, "was renamed to '" + to.name.text() + "'")) from.scans.erase(old);
    if (!was_read || is_kept) continue;
    if (!scan.is_mirror) {
      const bool is_stale = !is_shadow_table(to.name.table) && old->second.has_rows();
      if (is_stale && scan.refuses_stale_rows) refuse_stale_rows(scan, "table '" + from.name.text() + "' was renamed");
      if (is_stale) old->second.has_stale_rows = true;
      report_unlogged("table '" + from.name.text() + "' was renamed to '" + to.name.text() +
                      "'; the rows that were read stay in the results, and a table that takes its name is read without a snapshot");
      continue;
    }
    if (old->second.is_suspended()) warn(session_.capture.name, databases::unfollowed_rename_warning(from.name.text(), to.name.text()));
    if (!old->second.definition.empty()) {
      TableDefinition renamed = databases::unpack_definition(old->second.definition);
      renamed.name = to.name.table;
      if (is_read) session_.emit(scan, from.name, DatabaseAction::Rename, databases::pack_definition(renamed));
      else session_.emit(scan, from.name, DatabaseAction::Drop);
    }
    from.scans.erase(old);
  }
}

/// With the option drop_swap, pt-online-schema-change drops a table before it renames the copy.
bool ScanPolicy::has_shadow_copy(const TableName& name) const {
  const TrackedTable* const copy = session_.find({name.database, "_" + name.table + "_new"});
  return copy != nullptr && copy->exists;
}

void ScanPolicy::drop_unkept(const TableName& name, const Scan& scan, ScanProgress& progress) {
  if (scan.is_mirror) session_.emit(scan, name, DatabaseAction::Drop);
  else if (has_shadow_copy(name))
    report_unlogged("table '" + name.text() +
                    "' was dropped while its shadow table exists, which is read without a snapshot when it takes the name");
  else if (scan.is_one_table() && progress.has_copied_rows)
    throw session_.capture.lost("table '" + name.text() + "' of " + session_.server.title(), PositionLoss::Gone, "it was dropped");
  else if (progress.has_rows()) report_deleted_rows(name, scan, progress, "was dropped");
}

bool ScanPolicy::on_drop(TrackedTable& table) {
  std::set<std::string> ended;
  for (auto& [name, progress] : table.scans) {
    const Scan& scan = session_.scan(name);
    if (progress.keeps_rows || scan.reads_parents()) {
      if (!leave_name(table.name, scan, progress, "was dropped")) ended.insert(name);
      continue;
    }
    if (progress.is_suspended()) warn(session_.capture.name, databases::unfollowed_drop_warning(table.name.text()));
    if (!progress.definition.empty()) drop_unkept(table.name, scan, progress);
    if (scan.is_mirror || !(has_shadow_copy(table.name) || progress.has_stale_rows)) ended.insert(name);
  }
  std::erase_if(table.scans, [&](const auto& scan) { return ended.contains(scan.first); });
  return !table.scans.empty();
}

void ScanPolicy::on_truncate(TrackedTable& table) {
  ++session_.version;  // discards a chunk that was selected before
  for (auto& [name, progress] : table.scans) {
    const Scan& scan = session_.scan(name);
    if (scan.is_mirror ? progress.definition.empty() : !progress.has_rows()) continue;
    if (scan.is_mirror || scan.reads_events) session_.emit(scan, table.name, DatabaseAction::Truncate);
    else if (progress.keeps_rows) keeping_.retract(table.name, scan, progress);
    else if (!scan.reads_parents()) report_deleted_rows(table.name, scan, progress, "was truncated");
  }
}

void ScanPolicy::on_rewrite(TrackedTable& table) {
  // The new copy may lack rows, so the mirror's policy for TRUNCATE decides whether the target loses them.
  for (const auto& [name, progress] : table.scans) {
    const Scan& scan = session_.scan(name);
    if (scan.is_mirror && !progress.definition.empty()) session_.emit(scan, table.name, DatabaseAction::Truncate, kSomeRows);
  }
  copy_mirror_again(table);
  for (auto& [name, progress] : table.scans) {
    const Scan& scan = session_.scan(name);
    const std::string event = "was altered in a way that changes rows without logging them";
    if (progress.keeps_rows && progress.has_rows()) keeping_.copy_again(table, scan, event);
    else if (progress.has_rows() && !scan.reads_parents()) report_deleted_rows(table.name, scan, progress, event);
  }
}

void ScanPolicy::suspend(TrackedTable& table, ScanProgress progress) {
  const Scan& scan = session_.options.scans.front();
  ScanProgress& present = table.scans[scan.name];
  if (!present.definition.empty()) session_.emit(scan, table.name, DatabaseAction::Suspend);
  // A suspended table misses cascades, and so does a held one whose backlog the sink now discards.
  const bool may_have_missed_cascades = !present.definition.empty() || (present.is_suspended() && !progress.is_suspended());
  present = std::move(progress);
  ++session_.version;
  if (may_have_missed_cascades) session_.suspect_descendants(table.name, databases::Suspicion::AnyRow);
  if (table.is_known) on_schema(table);
  for (const auto& [key, other] : session_.state.tables) {
    if (other.is_known && std::ranges::count(other.schema.foreign_keys, table.name, &ForeignKey::parent) > 0) warn_of_limits(other, scan);
  }
}

void ScanPolicy::hold(TrackedTable& table, const std::string& fault) {
  suspend(table, {.fault = fault});
  session_.capture.warn_once("table '" + table.name.text() + "' is held, and the others continue: " + fault);
}

void ScanPolicy::on_unreadable_write(TrackedTable& table, const std::string& setting) {
  const std::string evidence = "a session has changed table '" + table.name.text() + "' without " + setting;
  copy_mirror_again(table);
  if (table.has_emitted_rows())
    throw session_.capture.lost("the binary log of " + session_.server.title(), PositionLoss::Expired, evidence);
  keeping_.on_missed_changes(table);
  if (table.scans.size() > table.scans.count(kParentScan)) session_.capture.warn_once(evidence + "; the table is copied again");
}

void ScanPolicy::report_unlogged(const std::string& text) {
  if (const auto cell = session_.capture.metric("unlogged_changes", MetricKind::Counter)) cell->add(cell->count, std::uint64_t{1});
  warn(session_.capture.name, text);
}

void ScanPolicy::report_deleted_rows(const TableName& name, const Scan& scan, ScanProgress& progress, const std::string& event) {
  const std::string text = "table '" + name.text() + "' " + event;
  if (session_.options.unlogged == MySqlUnlogged::Fail)
    throw PermanentFailure(text + "; to continue with the rows that were read, set .unlogged = MySqlUnlogged::Warn; or start over");
  if (scan.refuses_stale_rows) refuse_stale_rows(scan, text);
  progress.has_stale_rows = true;
  report_unlogged(text + "; the rows that were read stay in the results");
}

}  // namespace weir::mysql::cdc
