// The connectors delta and iceberg, which append to a table. Their options are those of the two projects' connectors for Flink.
#include <algorithm>

#include <weir/encoding/ascii.hpp>
#include <weir/lake/table_sink.hpp>
#include <weir/objects_tables/table_store.hpp>
#include <weir/parquet_tables/parquet_options.hpp>
#include <weir/parquet_tables/vector_columns.hpp>
#include <weir/tables/local_table.hpp>
#include <weir/tables/table_modules.hpp>
#include <weir/tables/table_nodes.hpp>

namespace weir::rows {
namespace {

class LakeConnector final : public TableConnector {
 public:
  explicit LakeConnector(LakeFormat format) : format_(format) {}

  OptionRules options(const TableSpec& table) const override {
    const std::string catalog = table.options.text("catalog-type").value_or("");
    if (format_ == LakeFormat::Iceberg && !std::ranges::equal(catalog, std::string_view("hadoop"), {}, ascii::lower))
      table.options.refuse("catalog-type", "must be 'hadoop'; Hive, REST and other catalogs are not supported");
    const std::string path = table.options.required(path_key());
    return path.starts_with("s3://") || path.starts_with("s3a://") ? option_group("s3") : OptionRules();
  }

  SinkProperties writing(const TableSpec& /*table*/) const override { return {}; }

  GraphNode sink(const TableSpec& table, const WritePlan& plan) const override {
    ParquetParts::Options parts{parquet_schema(fields_of(table, physical_columns(table))), parquet_encoding(table),
                                *table.options.bytes("sink.rolling-policy.file-size")};
    parts.encoding.timestamps = ParquetTimestamps::Micros;
    const TableOptions place = with_path(table);
    LakeWriting planned{format_, is_elsewhere(place) ? store_path_of(place).name : local_path(place), {}, {}};
    for (const std::uint32_t key : table.partition_keys) planned.partitioned_by.push_back(table.columns[key].name);
    try {
      require_writable(format_, {parts.schema, planned.partitioned_by});
    } catch (const PermanentFailure& unfit) {
      throw TableError(unfit.what());
    }
    GraphNode node = sink_node(plan.name, [=] {
      LakeWriting writing = planned;
      if (is_elsewhere(place)) writing.server = store_of(place);
      const auto write = [writing](const RowBatch& batch, ParquetParts& to) {
        write_table_rows(to_parquet(Vector::rows_of(batch.columns, batch.size()), to.schema(), TimeZone()), writing, to);
      };
      return std::make_unique<ParquetSinkWriter<AnyRow>>(parts, table_part_store(writing), write);
    });
    node.starts_task = true;
    return node;
  }

 private:
  std::string path_key() const { return format_ == LakeFormat::Delta ? "table-path" : "warehouse"; }

  /// The options with the table's folder as 'path'.
  TableOptions with_path(const TableSpec& table) const {
    TableOptions options = table.options;
    std::string path = options.required(path_key());
    if (path.empty()) options.refuse(path_key(), "must name a folder");
    if (format_ == LakeFormat::Iceberg) {
      if (!path.ends_with('/')) path += '/';
      path += options.required("catalog-database") + "/";
      path += options.text("catalog-table").value_or(table.name.substr(table.name.rfind('.') + 1));
    }
    options.set("path", path);
    if (is_elsewhere(options) && !path.starts_with("s3://") && !path.starts_with("s3a://"))
      options.refuse(path_key(), "must be a local path or one in S3");
    return options;
  }

  const LakeFormat format_;
};

}  // namespace
}  // namespace weir::rows

extern "C" void weir_lake_connector(const std::string& name, weir::rows::TableConnectorPtr& connector) {
  connector = std::make_shared<weir::rows::LakeConnector>(name == "delta" ? weir::LakeFormat::Delta : weir::LakeFormat::Iceberg);
}
