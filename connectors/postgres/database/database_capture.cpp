#include <weir/postgres/database_capture.hpp>

#include <algorithm>

#include <weir/postgres/database_publication.hpp>
#include <weir/postgres/replication_slot.hpp>
#include <weir/postgres/source_types.hpp>
#include <weir/postgres/table_copy.hpp>

namespace weir::postgres {
namespace {

/// Steps 1 to 3 of a round, on one connection.
class SnapshotRound {
 public:
  SnapshotRound(CaptureSession& session, SourceCatalog& catalog)
      : session_(session),
        catalog_(catalog),
        server_(session.connect(Connection::Mode::Replication)),
        schema_(session, [&session](Captured step) { session.hand_on(std::move(step)); }) {}

  void run(LogPlaces& places) {
    require_logical_log(*server_);
    session_.hand_on({{0, CaptureStep::Identified{identify_server(*server_, session_), progress().size()}}});
    check_slot(*server_, session_);
    const SourceTables published = publish_database(*server_, session_, catalog_);
    require_slot(*server_, session_);
    if (!needs_snapshot(progress(), published)) return;

    session_.hand_on({{0, CaptureStep::CopyResumes{}}});
    restart_unordered_copies();
    snapshot_ = take_snapshot(*server_, session_);
    if (session_.begun()) DatabaseLog(session_, catalog_, places, snapshot_.lsn).run();
    else session_.hand_on({{0, CaptureStep::RangeBegins{snapshot_.lsn}}});
    const SourceTables tables = catalog_.read_in_snapshot(*server_);
    schema_.follow_catalog(*server_, tables, {});
    for (const auto& [number, table] : tables) copy_if_needed(*table);
    release_snapshot(*server_);
    session_.hand_on({{0, CaptureStep::CopyEnds{}}});
  }

 private:
  const SlotProgress& progress() const { return session_.progress(); }

  void restart_unordered_copies() {
    for (std::size_t index = kFirstTable; index < progress().size(); ++index) {
      const CaptureProgress& table = progress()[index];
      if (table.begun() && !table.copied && databases::unpack_definition(table.definition).key.empty())
        schema_.invalidate(index, "its copy was interrupted, and it has no primary key");
    }
  }

  /// A table that has changed since the snapshot is left to the next round. Its lock is released with the savepoint, so that DDL waits
  /// only for the copy of its own table.
  void copy_if_needed(const SourceTable& table) {
    const auto index =
        static_cast<std::size_t>(std::ranges::find(progress(), table.shape.number, &CaptureProgress::table) - progress().begin());
    if (index == progress().size()) {
      auto added = std::make_shared<CaptureProgress>();
      added->table = table.shape.number;
      session_.hand_on({{index, CaptureStep::Added{std::move(added)}}});
    }
    if (progress()[index].copied || !table.is_ready()) return;
    server_->run("SAVEPOINT copying");
    if (lock_unchanged(table)) {
      if (!progress()[index].begun()) begin_copy(index, table);
      copy_rows(index, table);
    }
    server_->run("ROLLBACK TO copying; RELEASE copying");
  }

  /// To a snapshot, a table that was rewritten later looks empty. These functions see the current catalog.
  bool lock_unchanged(const SourceTable& table) {
    session_.run_telling_waits(*server_, "SELECT FROM " + table.shape.in_query(table.name()) + " LIMIT 0");
    const std::string number = std::to_string(table.shape.number) + "::oid";
    std::string same = "SELECT to_regclass(" + quote_text(quote_table(table.name())) + ") = " + number;
    for (const LeafShape& leaf : table.shape.leaves)
      same += " AND pg_relation_filenode(" + std::to_string(leaf.number) + "::oid) = " + std::to_string(leaf.file) + "::oid";
    for (const ColumnShape& column : table.shape.columns) {
      same += " AND (pg_identify_object_as_address('pg_class'::regclass, " + number + ", " + std::to_string(column.number) +
              ")).object_names[3] = " + quote_text(column.name);
    }
    return server_->value(same) == "t";
  }

  void begin_copy(std::size_t index, const SourceTable& table) {
    for (const ColumnShape& column : table.shape.columns) {
      if (column.published) continue;
      session_.hand_on({{index, CaptureStep::Notice{CaptureStep::Notice::Kind::Caution,
                                                    "column '" + column.name + "' of '" + table.name() +
                                                        "' is left out, because it is generated or the publication lacks it"}}});
    }
    schema_.define(index, table.definition);
    session_.hand_on({{index, CaptureStep::Checked{std::make_shared<const TableShape>(table.shape)}}});
    session_.hand_on(
        {.step = {index, CaptureStep::RangeBegins{snapshot_.lsn}}, .change = record(DatabaseAction::CopyBegin, table.definition.id())});
  }

  void copy_rows(std::size_t index, const SourceTable& table) {
    const databases::TableDefinition& definition = table.definition;
    const Text id = definition.id();
    const std::string columns = comma_list(definition.columns, [](const auto& column) { return quote_name(column.name); });
    server_->run(kUseIndexOrder);
    server_->each_row("SELECT " + columns + uncopied_rows(table.name(), table.shape, progress()[index]), [&](Tuple row) {
      std::string packed;
      for (std::size_t column = 0; column < row.size(); ++column) pack_column(packed, definition.columns[column].type.kind, row[column]);
      RowKey key;
      for (const std::uint32_t column : definition.key) key.push_back(std::move(row[column]).value_or(""));
      session_.hand_on(
          {.step = {index, CaptureStep::Copied{std::move(key), snapshot_}}, .change = record(DatabaseAction::Read, id, packed)});
    });
    session_.hand_on({.step = {index, CaptureStep::CopyEnds{}}, .change = record(DatabaseAction::CopyEnd, id)});
  }

  DatabaseChange record(DatabaseAction action, Text table, Text row = {}) const {
    return {.action = action, .table = std::move(table), .after = std::move(row), .committed = snapshot_.committed};
  }

  CaptureSession& session_;
  SourceCatalog& catalog_;
  const std::unique_ptr<Connection> server_;
  SchemaChanges schema_;
  Transaction snapshot_;
};

}  // namespace

void capture_database(CaptureSession& session, LogPlaces& places, const databases::TableFilter& filter) {
  SourceCatalog catalog(session.options().publication_name(), filter);
  try {
    while (true) {
      SnapshotRound(session, catalog).run(places);
      if (!needs_snapshot(session.progress(), {})) DatabaseLog(session, catalog, places).run();
    }
  } catch (const ServerRefusal& refusal) {
    // A table, column or schema was dropped or renamed after the catalog was read.
    const std::string& state = refusal.report().state;
    const bool is_lookup = state == "XX000" && std::string_view(refusal.what()).find("cache lookup failed") != std::string_view::npos;
    if (state == "42P01" || state == "42703" || state == "3F000" || is_lookup) throw Failure(refusal.what());
    throw;
  }
}

}  // namespace weir::postgres
