// The connector jdbc, for PostgreSQL. Its sink stages rows as postgres/table_writer.hpp describes them.
#include <utility>

#include <weir/postgres/postgres_lookup.hpp>
#include <weir/postgres/postgres_table.hpp>
#include <weir/postgres_tables/copy_fields.hpp>
#include <weir/postgres_tables/postgres_connectors.hpp>
#include <weir/tables/jdbc_lookup.hpp>
#include <weir/tables/keyed_tables.hpp>
#include <weir/tables/row_layout.hpp>
#include <weir/tables/row_stager.hpp>
#include <weir/tables/table_modules.hpp>
#include <weir/tables/table_nodes.hpp>

namespace weir::rows {
namespace {

class TableStager final : public RowStager {
 public:
  TableStager(PostgresTable table, RowLayoutPtr layout)
      : table_(std::move(table)), layout_(std::move(layout)), fields_(layout_->fields()) {}

  StagingOptions open(OperatorContext& /*context*/, const BadRowOptions& errors) override {
    table_.errors = errors;
    return table_.staging_of_rows(layout_->record());
  }
  void bind(const RowBatch& batch) override {
    batch_ = &batch;
    fields_.bind(batch.columns, batch.size());
  }
  void append(std::string& staged, std::size_t row) override {
    fields_.append(staged, row);
    staged += table_.key.empty() ? "\n" : batch_->sign(row) < 0 ? "\tt\n" : "\tf\n";
  }

 private:
  PostgresTable table_;
  const RowLayoutPtr layout_;
  CopyFields fields_;
  const RowBatch* batch_ = nullptr;
};

PostgresAddress address_of_table(const TableOptions& options, const std::string& purpose) {
  PostgresAddress address = jdbc_address(options);
  if (address.table.empty()) options.refuse("table-name", "is not supported as a query " + purpose + "; create a view for it");
  return address;
}

class JdbcConnector final : public TableConnector {
 public:
  OptionRules options(const TableSpec& table) const override {
    if (table.options.has("url")) jdbc_address(table.options);  // an unsupported database is the first error to report
    return {};
  }

  SourceProperties reading(const TableSpec& table) const override {
    jdbc_address(table.options);
    return {.bounded = true, .has_lookup = true, .has_vector_search = true};
  }
  void check_trial(const TableSpec& /*table*/) const override {}
  GraphNode source(const TableSpec& table, const ReadPlan& plan) const override { return jdbc_scan(table, plan); }

  LookupFactory lookup(const TableSpec& table, const LookupPlan& plan) const override {
    const PostgresAddress address = address_of_table(table.options, "for lookups");
    if (plan.top_k > 0) return pgvector_search(table, address, plan);
    const PickedColumns picked(plan.columns, {}, 0);
    return jdbc_lookup({postgres::lookup_dialect(address.server, address.table, Rounding::HalfAwayFromZero), address.table,
                        server_fields_of(table, plan.key), server_fields_of(table, picked.columns()), picked},
                       table.options);
  }

  SinkProperties writing(const TableSpec& table) const override {
    const PostgresAddress address = address_of_table(table.options, "to write to");
    return {.takes = table.primary_key.empty() ? RowChanges::Appends : RowChanges::Upserts,
            .database = postgres::database_identity(address.server.connection)};
  }

  GraphNode sink(const TableSpec& table, const WritePlan& plan) const override {
    const PostgresAddress address = jdbc_address(table.options);
    PostgresTable sink{.connection = address.server.connection, .password = address.server.password, .table = address.table};
    sink.key_password = address.server.key_password;
    sink.markers = table.options.text("sink.markers-table").value_or(address.table.substr(0, address.table.find('.') + 1) + sink.markers);
    Fields fields = server_fields_of(table, physical_columns(table));
    for (const std::uint32_t place : written_places(table, table.primary_key)) {
      fields[place].type.nullable = false;
      sink.key.push_back(fields[place].name);
    }
    const RowLayoutPtr layout = std::make_shared<RowLayout>(fields);
    GraphNode node = staged_sink_node(
        plan.name, table.options, [sink, layout] { return std::make_unique<TableStager>(sink, layout); },
        written_places(table, table.primary_key));
    return keyed_sink(std::move(node), table, plan);
  }
};

}  // namespace

extern "C" void weir_postgres_connector(const std::string& name, TableConnectorPtr& connector) {
  connector = name == "jdbc" ? std::make_shared<JdbcConnector>() : postgres_cdc_connector();
}

}  // namespace weir::rows
