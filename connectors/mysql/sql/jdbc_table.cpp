#include <weir/mysql_tables/jdbc_table.hpp>

#include <weir/encoding/ascii.hpp>
#include <weir/mysql/mysql_lookup.hpp>
#include <weir/mysql/mysql_query.hpp>
#include <weir/mysql/mysql_table.hpp>
#include <weir/mysql/staged_rows.hpp>
#include <weir/mysql/table_metadata.hpp>
#include <weir/mysql_tables/mysql_address.hpp>
#include <weir/tables/fixed_splits.hpp>
#include <weir/tables/jdbc_lookup.hpp>
#include <weir/tables/jdbc_splits.hpp>
#include <weir/tables/keyed_tables.hpp>
#include <weir/tables/row_layout.hpp>
#include <weir/tables/row_stager.hpp>
#include <weir/tables/table_nodes.hpp>

namespace weir::rows {
namespace {

struct JdbcTarget {
  MySqlServer server;
  std::string name;  // as it was written
  std::string from;  // what follows FROM
  mysql::ValueRules rules;
};

JdbcTarget jdbc_target(const TableSpec& table) {
  const MySqlAddress address = mysql_address(table.options);
  const std::string name(ascii::trimmed(table.options.required("table-name"), " \t\r\n"));
  JdbcTarget target{address.server, name, name, {.zero_dates = address.zero_dates, .decimals = Rounding::HalfAwayFromZero}};
  try {
    if (!name.starts_with('(')) target.from = mysql::TablePath::parse(name, address.server.database).quoted();
    else if (name.ends_with(')')) target.from += " weir_query";
  } catch (const PermanentFailure&) {
    table.options.refuse("table-name", "must be like 'database.table', or like 'table' if 'url' names a database");
  }
  for (const TableColumn& column : table.columns) {
    if (column.type.id == TypeId::Timestamp) target.rules.local_fields.push_back(column.name);
  }
  target.rules.is_zone_assumed = !address.zone;
  if (const TimeZone zone = address.zone.value_or(table.zone); !zone.is_utc()) {
    target.rules.to_local = std::bind_front(&TimeZone::to_local, zone);
    target.rules.to_instant = std::bind_front(&TimeZone::to_instant, zone);
  }
  return target;
}

JdbcTarget jdbc_base_table(const TableSpec& table, const std::string& purpose) {
  JdbcTarget target = jdbc_target(table);
  if (target.name.starts_with('(')) table.options.refuse("table-name", "is not supported as a query " + purpose);
  return target;
}

class JdbcScanReader final : public AnySplitReader {
 public:
  JdbcScanReader(RowLayoutPtr layout, PickedColumns picked, std::unique_ptr<relational::Rows> rows)
      : layout_(std::move(layout)), picked_(std::move(picked)), records_(layout_), rows_(std::move(rows)) {}

  ReadResult read_any(AnyBatch& batch, std::size_t max_records) override {
    const ReadResult result = rows_->read(layout_->list(), records_.list(), max_records);
    const std::size_t size = records_.size();
    fill_batch(batch, picked_.pick(records_.take()), size);
    return result;
  }
  SplitPosition position() const override { return rows_->position(); }

 private:
  const RowLayoutPtr layout_;
  const PickedColumns picked_;
  RowRecords records_;
  std::unique_ptr<relational::Rows> rows_;  // its thread uses the layout
};

class JdbcStager final : public RowStager {
 public:
  JdbcStager(MySqlTable table, mysql::ValueRules rules, RowLayoutPtr layout)
      : table_(std::move(table)), rules_(std::move(rules)), layout_(std::move(layout)), records_(layout_) {}

  StagingOptions open(OperatorContext& /*context*/, const BadRowOptions& errors) override {
    table_.errors = errors;
    return table_.staging_of_rows(layout_->record(), rules_);
  }
  void bind(const RowBatch& batch) override {
    batch_ = &batch;
    records_.assign(batch.columns, batch.size());
  }
  void append(std::string& staged, std::size_t row) override {
    mysql::stage_row(staged, batch_->sign(row) < 0 ? mysql::StagedAction::Delete : mysql::StagedAction::Write, layout_->record(),
                     records_.at(row));
  }

 private:
  MySqlTable table_;
  const mysql::ValueRules rules_;
  const RowLayoutPtr layout_;
  RowRecords records_;
  const RowBatch* batch_ = nullptr;
};

class MySqlJdbcConnector final : public TableConnector {
 public:
  SourceProperties reading(const TableSpec& table) const override {
    jdbc_target(table);
    return {.bounded = true, .has_lookup = true};
  }

  void check_trial(const TableSpec& /*table*/) const override {}
  GraphNode source(const TableSpec& table, const ReadPlan& plan) const override {
    const JdbcTarget target = jdbc_target(table);
    const PickedColumns picked(plan.columns, {}, 0);
    const RowLayoutPtr layout = std::make_shared<RowLayout>(fields_of(table, picked.columns()));
    const auto open = [=](const std::string& condition, const SplitPosition& from, OperatorContext& context) {
      const mysql::QueryOptions options{.server = target.server, .from = target.from + "\nWHERE " + condition, .rules = target.rules};
      auto rows = relational::query_rows(mysql::make_query(options, layout->record()), {});
      rows->open(relational::kQuerySplit, from, context);
      return std::make_unique<JdbcScanReader>(layout, picked, std::move(rows));
    };
    const auto check = [server = target.server] {
      const StopSignal stop;
      const mysql::Connection login(server, stop);
    };
    return jdbc_scan_node(table, plan, {mysql::quote_name, open, check});
  }

  LookupFactory lookup(const TableSpec& table, const LookupPlan& plan) const override {
    const JdbcTarget target = jdbc_base_table(table, "for lookups; create a view for it");
    const PickedColumns picked(plan.columns, {}, 0);
    return jdbc_lookup({mysql::lookup_dialect(target.server, target.name, target.rules), target.name, fields_of(table, plan.key),
                        fields_of(table, picked.columns()), picked},
                       table.options);
  }

  SinkProperties writing(const TableSpec& table) const override {
    return {.takes = table.primary_key.empty() ? RowChanges::Appends : RowChanges::Upserts,
            .database = MySqlTable{jdbc_base_table(table, "to write to").server}.commit_group()};
  }

  GraphNode sink(const TableSpec& table, const WritePlan& plan) const override {
    const JdbcTarget target = jdbc_target(table);
    MySqlTable sink{.server = target.server, .table = target.name};
    sink.markers = table.options.text("sink.markers-table").value_or(sink.markers);
    Fields fields = fields_of(table, physical_columns(table));
    for (const std::uint32_t place : written_places(table, table.primary_key)) {
      fields[place].type.nullable = false;
      sink.key.push_back(fields[place].name);
    }
    const RowLayoutPtr layout = std::make_shared<RowLayout>(fields);
    GraphNode node = staged_sink_node(
        plan.name, table.options, [=] { return std::make_unique<JdbcStager>(sink, target.rules, layout); },
        written_places(table, table.primary_key));
    return keyed_sink(std::move(node), table, plan);
  }
};

}  // namespace

TableConnectorPtr mysql_jdbc_connector() { return std::make_shared<MySqlJdbcConnector>(); }

}  // namespace weir::rows
