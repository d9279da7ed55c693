// The connectors delta and iceberg. Their options are those of the two projects' connectors for Flink.
#include <weir/lake_tables/lake_reading.hpp>
#include <weir/lake_tables/lake_writing.hpp>
#include <weir/lake_tables/table_address.hpp>
#include <weir/tables/table_modules.hpp>

namespace weir::rows {
namespace {

class LakeConnector final : public TableConnector {
 public:
  explicit LakeConnector(LakeFormat format) : format_(format) {}

  OptionRules options(const TableSpec& table) const override { return lake_address_options(table); }

  SourceProperties reading(const TableSpec& table) const override { return lake_source_properties(format_, table); }
  std::shared_ptr<const TableStatistics> statistics(const TableSpec& table) const override { return lake_statistics(format_, table); }
  void check_trial(const TableSpec& /*table*/) const override {}
  GraphNode source(const TableSpec& table, const ReadPlan& plan) const override { return lake_source(format_, table, plan); }

  SinkProperties writing(const TableSpec& table) const override { return lake_sink_properties(format_, table); }
  GraphNode sink(const TableSpec& table, const WritePlan& plan) const override { return lake_sink(format_, table, plan); }

 private:
  const LakeFormat format_;
};

}  // namespace
}  // namespace weir::rows

extern "C" void weir_lake_connector(const std::string& name, weir::rows::TableConnectorPtr& connector) {
  connector = std::make_shared<weir::rows::LakeConnector>(name == "delta" ? weir::LakeFormat::Delta : weir::LakeFormat::Iceberg);
}
