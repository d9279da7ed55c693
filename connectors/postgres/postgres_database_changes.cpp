#include <weir/postgres/postgres_database_changes.hpp>

#include <algorithm>

#include <weir/connectors/mirror_control.hpp>
#include <weir/connectors/source_identity.hpp>
#include <weir/postgres/capture_task.hpp>
#include <weir/postgres/checksum_reader.hpp>
#include <weir/postgres/database_capture.hpp>

namespace weir {
namespace postgres {
namespace {

class DatabaseRecords final : public CaptureTask {
 public:
  DatabaseRecords(CaptureOptions options, databases::TableFilter tables, MirrorSourceOptions mirror)
      : CaptureTask(std::move(options)), database_{std::move(tables), std::move(mirror), std::make_shared<databases::ReaderMailbox>()} {}

  ReadResult read(const ValueType& /*type*/, void* records, std::size_t max_records) {
    auto& changes = *static_cast<std::vector<DatabaseChange>*>(records);
    const std::vector<DatabaseChange> own = control_->take_records();
    for (const DatabaseChange& change : own) {
      changes.push_back(change);
      count_record();
    }
    if (!own.empty()) return ReadResult::more();
    return read_steps(max_records, [&](const Captured& captured) {
      if (!captured.change) return;
      control_->observe(changes.emplace_back(*captured.change));
      count_record();
    });
  }

 private:
  /// The slot has its name before the reader has a server, and so before the verifier connects.
  void declare_more_state(OperatorContext& context) override {
    const auto is_held = [](const CaptureProgress& table) { return !table.fault.empty(); };
    databases::MirrorSource source{
        .tables = [this] { return table_states(); },
        .count_held = [this, is_held] { return static_cast<std::size_t>(std::ranges::count_if(progress(), is_held)); },
        .connect = [this](const StopSignal& stop) { return connect_reader(stop); },
        .is_own = [this](const databases::TableDefinition& table) { return is_own(table); }};
    control_.emplace(database_.options, std::move(source), database_.mailbox, context);
  }

  std::vector<api::MirrorTableInfo> table_states() const {
    using namespace api::table_state;
    std::vector<api::MirrorTableInfo> tables;
    for (std::size_t index = kFirstTable; index < progress().size(); ++index) {
      const CaptureProgress& table = progress()[index];
      tables.push_back({table_name_of(table), table.is_skipped       ? kSkipped
                                              : !table.fault.empty() ? kHeld
                                              : table.copied         ? kFollowing
                                                                     : kCopying});
      if (!table.fault.empty()) tables.back().reason = table.fault;
    }
    return tables;
  }

  /// These two run on the verifier's thread.
  std::unique_ptr<databases::DatabaseReader> connect_reader(const StopSignal& stop) {
    auto reader = make_checksum_reader(options().server, stop, options().publication_name());
    const auto found =
        reader->run("SELECT current_database(), (" + databases::server_identity_query(databases::Product::Postgres) + ")").at(0);
    source_ = {.server = found[1].value_or(""), .database = found[0].value_or("")};
    if (source_.server != database_.mailbox->server()) throw Failure("the source's address leads to another server than the job reads");
    return reader;
  }
  bool is_own(const databases::TableDefinition& table) const {
    return table.database == source_.database && databases::is_from_same_server(table, source_);
  }

  /// A table that an upgrade excludes is forgotten without a Drop, since the database still has it.
  SlotProgress arrange(SlotProgress stored) override {
    if (stored.empty()) stored.resize(kFirstTable);
    std::erase_if(stored, [&](const CaptureProgress& table) {
      if (table.definition.empty()) return false;
      const databases::TableDefinition definition = databases::unpack_definition(table.definition);
      return !databases::is_selected(database_.filter, definition.schema, definition.name) &&
             !is_generated_name(definition.name, table.table);
    });
    return stored;
  }

  std::function<void()> reader(CaptureSession& session, LogPlaces& places) const override {
    return [&session, &places, database = database_] { capture_database(session, places, database); };
  }

  const CapturedDatabase database_;
  databases::TableDefinition source_;  // only its server and database; for the verifier
  std::optional<databases::MirrorControl> control_;
};

}  // namespace

std::unique_ptr<Source<DatabaseChange>> database_source(CaptureOptions options, databases::TableFilter tables, MirrorSourceOptions mirror) {
  return std::make_unique<CaptureSource<DatabaseChange>>(
      "database", std::make_unique<CaptureRows<DatabaseRecords>>(std::move(options), std::move(tables), std::move(mirror)));
}

}  // namespace postgres

std::unique_ptr<Source<DatabaseChange>> PostgresDatabaseChanges::make() const {
  const postgres::CaptureOptions options{{connection, password}, slot, {}, {}, PostgresUnlogged::Fail, check_every};
  return postgres::database_source(postgres::with_publication(options, publication), tables, mirror);
}

}  // namespace weir
