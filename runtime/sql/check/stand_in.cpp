#include <weir/sql/stand_in.hpp>

#include <algorithm>

#include <weir/tables/table_nodes.hpp>

namespace weir::sql {
namespace {

constexpr const char* kStandInConnector = "(stand-in)";

class StandInConnector final : public rows::TableConnector {
 public:
  rows::OptionRules options(const rows::TableSpec&) const override { return {{"*", "", rows::OptionType::String}}; }

  rows::SourceProperties reading(const rows::TableSpec& table) const override {
    return {.bounded = true, .has_lookup = true, .metadata = declared_metadata(table)};
  }
  rows::SinkProperties writing(const rows::TableSpec& table) const override {
    return {.takes = rows::RowChanges::Changes, .takes_any = true, .metadata = declared_metadata(table), .can_overwrite = true};
  }

  void check_trial(const rows::TableSpec& /*table*/) const override {}
  GraphNode source(const rows::TableSpec&, const rows::ReadPlan&) const override { return rows::source_node(cannot_run<AnySource>); }
  rows::LookupFactory lookup(const rows::TableSpec&, const rows::LookupPlan&) const override { return cannot_run<rows::TableLookup>; }
  GraphNode sink(const rows::TableSpec&, const rows::WritePlan& plan) const override {
    return rows::sink_node(plan.name, cannot_run<rows::RowWriter>);
  }

 private:
  template <class T>
  static std::unique_ptr<T> cannot_run() {
    throw PermanentFailure("a stand-in for an unsupported table cannot run");
  }

  static std::vector<rows::MetadataKey> declared_metadata(const rows::TableSpec& table) {
    std::vector<rows::MetadataKey> keys;
    for (const rows::TableColumn& column : table.columns) {
      if (column.metadata) keys.push_back({*column.metadata, column.type});
    }
    return keys;
  }
};

}  // namespace

rows::TableConnectors with_stand_in_connector(rows::TableConnectors connectors) {
  connectors.by_name[kStandInConnector] = std::make_shared<StandInConnector>();
  return connectors;
}

StandIns::StandIns(Catalog& catalog, const std::set<CatalogEntryPtr>& tables) : catalog_(catalog) {
  for (const CatalogEntryPtr& table : tables) {
    const auto stand_in = std::make_shared<CatalogEntry>(*table);
    stand_in->table.options = {syntax::Option{{"connector"}, {kStandInConnector}}};
    stand_ins_[table] = stand_in;
    replace(table, stand_in);
  }
}

StandIns::~StandIns() {
  for (const auto& [table, stand_in] : stand_ins_) replace(stand_in, table);
}

// The entry is absent if it belongs to an external catalog, or if a statement has replaced it.
void StandIns::replace(const CatalogEntryPtr& present, const CatalogEntryPtr& wanted) {
  if (std::ranges::count(catalog_.entries_named(present->database, present->name.text), present) == 0) return;
  catalog_.remove(*present);
  catalog_.add(wanted);
}

}  // namespace weir::sql
