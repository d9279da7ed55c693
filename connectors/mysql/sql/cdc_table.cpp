#include <weir/mysql_tables/cdc_table.hpp>

#include <weir/base/text.hpp>
#include <weir/mysql/keeping_policy.hpp>
#include <weir/mysql/mysql_database_changes.hpp>
#include <weir/mysql_tables/cdc_keeper.hpp>
#include <weir/mysql_tables/cdc_options.hpp>
#include <weir/mysql_tables/cdc_scan.hpp>
#include <weir/mysql_tables/mysql_address.hpp>
#include <weir/tables/database_source.hpp>
#include <weir/tables/table_reader.hpp>

namespace weir::rows {
namespace {

class CapturedTables final : public AnySource, public mysql::cdc::CaptureSplit {
 public:
  CapturedTables(const mysql::cdc::CaptureOptions& options, double rate)
      : CaptureSplit(options), type_(*options.scans.front().type), rate_(rate) {}

  void check_start(const StartCheck& /*check*/) override { check_login(); }
  std::vector<std::string> discover() override { return {kName}; }
  const RecordType& any_type() const override { return type_; }
  std::unique_ptr<AnySplitReader> open_any(const std::string& /*split*/, const SplitPosition& from, OperatorContext& context) override {
    return shared_table_reader(open_capture(from, context), rate_, context);
  }

 private:
  const RecordType& type_;
  const double rate_;
};

/// The lower of a rate and the one in the options. A rate of 0 is no limit.
double limited_rate(double rate, const TableOptions& options) {
  const double limit = options.real("scan.rate-limit.records-per-second").value_or(0);
  return limit > 0 && (rate == 0 || limit < rate) ? limit : rate;
}

GraphNode capture_node(mysql::cdc::CaptureOptions options, double rate) {
  if (rate > 0) options.batch_changes = static_cast<std::size_t>(std::clamp(rate / 10, 1.0, static_cast<double>(options.batch_changes)));
  GraphNode node = source_node([options = std::move(options), rate] { return std::make_unique<CapturedTables>(options, rate); });
  node.transactional = true;
  return node;
}

/// Tables can share a connection if they log in alike and start at the same position.
std::string sharing_key(const MySqlServer& server, const MySqlStart& start) {
  const auto mode = start.mode == MySqlStart::Mode::Now ? MySqlStart::Mode::Snapshot : start.mode;
  const auto number = [](auto value) { return std::to_string(static_cast<std::int64_t>(value)); };
  return joined({server.hosts, server.user, number(server.tls.mode), server.tls.ca_file, server.tls.certificate_file, number(mode),
                 start.gtids, start.file, number(start.offset), number(start.skip_events), number(start.skip_rows), number(start.time.ms)},
                "|");
}

class MySqlCdcConnector final : public TableConnector {
 public:
  SourceProperties reading(const TableSpec& table) const override {
    const DataType text = DataType::of(TypeId::VarChar).not_null();
    const MySqlStart start = cdc_start(table.options);
    for (const char* key : {"database-name", "table-name"}) cdc_pattern(table.options, key);
    cdc_chunk_rows(table.options);
    cdc_zone(table);
    return {.changes = table.options.enabled("scan.read-changelog-as-append-only.enabled") ? RowChanges::Appends : RowChanges::Changes,
            .bounded = start.mode == MySqlStart::Mode::SnapshotOnly,
            .metadata = {{.key = "table_name", .type = text, .is_stable = true},
                         {.key = "database_name", .type = text, .is_stable = true},
                         {"op_ts", DataType::of(TypeId::TimestampLtz, kMillisPrecision).not_null()},
                         {"row_kind", text}},
            .shared_source = sharing_key(cdc_server(table.options), start),
            .transactional = true,
            .skips_snapshot = start.mode != MySqlStart::Mode::Snapshot && start.mode != MySqlStart::Mode::SnapshotOnly};
  }

  /// The server keeps no position, and each connection has a random server ID, so it displaces no other reader.
  void check_trial(const TableSpec& /*table*/) const override {}
  GraphNode source(const TableSpec& table, const ReadPlan& plan) const override { return shared_source({TableRead{table, plan}}); }

  GraphNode shared_source(const std::vector<TableRead>& reads) const override {
    const TableOptions& first = reads.front().table.options;
    double rate = reads.front().plan.rows_per_second;
    for (const TableRead& read : reads) rate = limited_rate(rate, read.table.options);
    mysql::cdc::CaptureOptions options{
        cdc_server(first), cdc_start(first), MySqlUnlogged::Warn, mapped(reads, cdc_scan_of),
        "to read the affected tables again, give them other names in the script and add --drop-state with the old names"};
    options.make_keeper = make_cdc_keeper;
    mysql::cdc::add_parent_scan(options);
    return capture_node(std::move(options), rate);
  }
};

}  // namespace

TableConnectorPtr mysql_cdc_connector() { return std::make_shared<MySqlCdcConnector>(); }

extern "C" void weir_mysql_database_source(const DatabaseScan& scan, GraphNode& node) {
  MySqlDatabaseChanges changes{with_cdc_properties(mysql_address(scan.connection).server, scan.capture), scan.tables,
                               cdc_start(scan.capture), cdc_chunk_rows(scan.capture), scan.mirror};
  changes.server.database = scan.database;
  mysql::cdc::CaptureOptions options = changes.capture_options();
  options.scans.front().may_lock_tables = cdc_may_lock_tables(scan.capture);
  node = capture_node(std::move(options), limited_rate(0, scan.capture));
}

}  // namespace weir::rows
