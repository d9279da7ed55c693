// The options of the connector postgres-cdc, and which of its tables share a source.
#include <mutex>

#include <weir/graph/log_retention.hpp>
#include <weir/graph/run_cleanup.hpp>
#include <weir/postgres/postgres_database_changes.hpp>
#include <weir/postgres/replication_slot.hpp>
#include <weir/postgres_tables/cdc_source.hpp>
#include <weir/postgres_tables/postgres_connectors.hpp>
#include <weir/rows/regex.hpp>
#include <weir/tables/database_source.hpp>
#include <weir/tables/kept_rows.hpp>

namespace weir::rows {
namespace {

bool is_name_pattern(const std::string& name) { return name.find_first_of(".*+?|([\\") != std::string::npos; }

/// 'schema-name' or 'table-name'. Any thread.
class CdcName {
 public:
  CdcName(const TableOptions& options, const char* key) : text_(options.required(key)) {
    if (!is_name_pattern(text_)) return;
    regex_.emplace("\\A(?:" + text_ + ")\\z");
    if (!regex_->is_valid()) options.refuse(key, "is not a valid regular expression");
  }

  bool matches(std::string_view name) {
    const std::scoped_lock lock(mutex_);
    return regex_ ? regex_->find(name) : name == text_;
  }

 private:
  const std::string text_;
  std::mutex mutex_;
  std::optional<Regex> regex_;
};

bool skips_snapshot(const TableOptions& options) {
  return !options.is("scan.startup.mode", "initial") || options.is("debezium.snapshot.mode", "never") ||
         options.is("debezium.snapshot.mode", "no_data");
}

postgres::CapturedTable captured_table_of(const TableSpec& table) {
  const TableOptions& options = table.options;
  const bool upserts = options.is("changelog-mode", "upsert");
  if (upserts && table.primary_key.empty()) options.refuse("changelog-mode", "needs a PRIMARY KEY for 'upsert'");
  postgres::CapturedTable captured{.name = cdc_address(options).table,
                                   .start = skips_snapshot(options) ? PostgresStart::Now : PostgresStart::Snapshot,
                                   .identity = upserts ? PostgresIdentity::Key : PostgresIdentity::Full,
                                   .events = true,
                                   .decimals = Rounding::HalfAwayFromZero,
                                   .needs_key = false,
                                   .needs_all_columns = false,
                                   .scan = table.name};
  if (captured.start == PostgresStart::Snapshot) captured.keeping = row_keeping_of(options);
  if (options.is("scan.unlogged-changes", "warn")) captured.unlogged = PostgresUnlogged::Warn;
  if (options.is("scan.unlogged-changes", "fail")) captured.unlogged = PostgresUnlogged::Fail;
  if (!is_name_pattern(options.required("schema-name") + options.required("table-name"))) return captured;
  // The copies of the function own both.
  captured.pattern = [schemas = std::make_shared<CdcName>(options, "schema-name"),
                      names = std::make_shared<CdcName>(options, "table-name")](std::string_view schema, std::string_view name) {
    return schemas->matches(schema) && names->matches(name);
  };
  return captured;
}

/// Without tables.
postgres::CaptureOptions slot_options_of(const TableOptions& options, postgres::Server server) {
  constexpr const char* kMode = "debezium.publication.autocreate.mode";
  auto capture = postgres::with_publication({std::move(server), options.text("slot.name").value_or(""), {}, {}},
                                            options.text("debezium.publication.name").value_or(""));
  capture.generates_slot = !options.has("slot.name");
  if (!capture.generates_slot && !postgres::is_slot_name(capture.slot))
    options.refuse("slot.name", "must have up to 63 lowercase letters, digits and underscores");
  capture.cleanup = std::make_shared<RunCleanup>();
  capture.drops_slot = options.enabled("debezium.slot.drop.on.stop");
  capture.commit_despite_temporary_state = options.enabled("scan.commit-despite-temporary-state");
  if (options.is("slot.unread-changes", "fail")) capture.unread = postgres::UnreadChanges::Fail;
  if (options.is("slot.unread-changes", "discard")) capture.unread = postgres::UnreadChanges::Discard;
  if (capture.publication.empty() || !options.has(kMode)) return capture;
  if (options.is(kMode, "filtered")) capture.rights = postgres::PublicationRights::CreateAndAlter;
  if (options.is(kMode, "disabled")) capture.rights = postgres::PublicationRights::None;
  return capture;
}

std::function<void(const std::string&)> generated_slot_dropper(const postgres::CaptureOptions& capture) {
  if (!capture.generates_slot) return {};
  return [capture](const std::string& slot) {
    postgres::CaptureOptions named = capture;
    named.slot = slot;
    postgres::drop_slot(named);
  };
}

/// The tables of a slot share one connection.
void require_same_connection(const TableSpec& first, const TableSpec& other) {
  for (const char* key :
       {"database-name", "username", "debezium.publication.name", "debezium.slot.drop.on.stop", "slot.unread-changes",
        "scan.commit-despite-temporary-state", "debezium.database.sslmode", "debezium.database.sslrootcert", "debezium.database.sslcert"}) {
    if (first.options.text(key) == other.options.text(key)) continue;
    other.options.refuse(
        key, "differs from that of table '" + first.name + "', which reads the same slot; make them equal, or set another 'slot.name'");
  }
}

class CdcConnector final : public TableConnector {
 public:
  SourceProperties reading(const TableSpec& table) const override {
    const TableOptions& options = table.options;
    const DataType text = DataType::of(TypeId::VarChar).not_null();
    const RowChanges changes = captured_table_of(table).identity == PostgresIdentity::Key ? RowChanges::Upserts : RowChanges::Changes;
    const std::string slot = slot_text(options) + " of " + options.required("hostname") + ":" + options.required("port");
    return {.changes = options.enabled("scan.read-changelog-as-append-only.enabled") ? RowChanges::Appends : changes,
            .metadata = {{.key = "table_name", .type = text, .is_stable = true},
                         {.key = "schema_name", .type = text, .is_stable = true},
                         {.key = "database_name", .type = text, .is_stable = true},
                         {"op_ts", DataType::of(TypeId::TimestampLtz, kMillisPrecision).not_null()},
                         {"row_kind", text}},
            .consumes = slot,
            .shared_source = slot,
            .transactional = true,
            .skips_snapshot = skips_snapshot(options)};
  }

  void check_trial(const TableSpec& /*table*/) const override {}

  GraphNode shared_source(const std::vector<TableRead>& reads) const override {
    const TableSpec& first = reads.front().table;
    postgres::CaptureOptions capture = slot_options_of(first.options, cdc_address(first.options).server);
    for (const TableRead& read : reads) {
      require_same_connection(first, read.table);
      capture.tables.push_back(captured_table_of(read.table));
      if (capture.takeover_problem.empty() && read.table.options.is("scan.startup.mode", "committed-offset"))
        capture.takeover_problem = read.plan.missing_snapshot;
    }
    capture.is_trial = reads.front().plan.is_trial;
    capture.retention = std::make_shared<LogRetention>();
    GraphNode node = cdc_source(capture, reads);
    node.acknowledges = capture.acknowledges();
    node.make = FactoryWithCleanup{std::move(node.make), capture.cleanup, capture.retention, generated_slot_dropper(capture)};
    node.name = "postgres-cdc/" + (capture.generates_slot ? first.options.required("database-name") : capture.slot);
    return node;
  }

 private:
  static std::string slot_text(const TableOptions& options) {
    if (options.has("slot.name")) return "the slot '" + options.required("slot.name") + "'";
    const auto publication = options.text("debezium.publication.name");
    return "a slot for user '" + options.required("username") + (publication ? "' and publication '" + *publication : "") +
           "' in database '" + options.required("database-name") + "'";
  }
};

}  // namespace

TableConnectorPtr postgres_cdc_connector() { return std::make_shared<CdcConnector>(); }

extern "C" void weir_postgres_database_source(const DatabaseScan& scan, GraphNode& node) {
  if (skips_snapshot(scan.capture))
    throw TableError("a whole PostgreSQL database cannot be read without its snapshot; remove the startup mode");
  const postgres::CaptureOptions capture = slot_options_of(scan.capture, jdbc_address(scan.connection).server);
  node = source_node([capture, tables = scan.tables, mirror = scan.mirror] { return postgres::database_source(capture, tables, mirror); });
  node.make = FactoryWithCleanup{std::move(node.make), capture.cleanup};
  node.transactional = true;
}

}  // namespace weir::rows
