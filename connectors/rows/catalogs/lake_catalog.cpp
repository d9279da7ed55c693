#include <weir/tables/lake_catalog.hpp>

#include <weir/encoding/ascii.hpp>
#include <weir/tables/table_modules.hpp>

namespace weir::rows {
namespace {

class LakeCatalog final : public TableCatalog {
 public:
  explicit LakeCatalog(TableOptions options) : options_(std::move(options)) {}

  std::string default_database() const override { return options_.required("default-database"); }
  bool is_writable() const override { return true; }

  TableOptions table_options(const std::string& database, const std::string& table) const override {
    TableOptions::Values values = options_.all();
    values.erase("property-version");
    values.insert({{"connector", "iceberg"}, {"catalog-database", database}, {"catalog-table", table}});
    return TableOptions(std::move(values));
  }

  std::unique_ptr<CatalogReader> connect() const override {
    const ConnectorFolder& folder = *find_option_table(OptionTable::Kind::Connector, "iceberg")->folder;
    std::unique_ptr<CatalogReader> reader;
    reinterpret_cast<CatalogEntryPoint*>(module_function(folder, "catalog", "type", "the connector 'iceberg'"))(*this, reader);
    return reader;
  }

 private:
  const TableOptions options_;
};

}  // namespace

bool is_rest_catalog(const TableOptions& options) {
  const std::string key = options.has("catalog-impl") ? "catalog-impl" : "catalog-type";
  const std::string uri = options.text("uri").value_or("");
  const std::string type = ascii::lowercase(options.text(key).value_or(uri.starts_with("http") ? "rest" : uri.empty() ? "" : "hive"));
  const auto is = [&](const std::string& name) { return type == name || type.ends_with("." + name + "catalog"); };
  if (is("rest") || is("hadoop")) {
    const std::string place = is("rest") ? "uri" : "warehouse";
    if (options.required(place).empty()) options.refuse(place, "must not be empty");
    return is("rest");
  }
  if (type.empty()) options.refuse(key, "must be 'rest' or 'hadoop'");
  const std::string remedy = "; set 'catalog-type' = 'rest' and 'uri' ";
  if (is("glue")) {
    options.refuse(key,
                   "names AWS Glue, whose own API is not supported" + remedy +
                       "= 'https://glue.REGION.amazonaws.com/iceberg', with 'warehouse' = 'ACCOUNT_ID', 'rest.sigv4-enabled' = 'true', "
                       "'rest.signing-name' = 'glue' and 'rest.signing-region' = 'REGION'");
  }
  options.refuse(options.has(key) ? key : "uri", std::string("names ") + (is("hive") ? "a Hive Metastore" : "a catalog") +
                                                     ", which is supported only through Iceberg's REST protocol" + remedy +
                                                     "to its REST endpoint, or to a REST server in front of it, such as Apache Gravitino");
}

std::unique_ptr<TableCatalog> lake_catalog(TableOptions options) {
  is_rest_catalog(options);
  options.apply(option_group("iceberg-catalog"), "iceberg");
  return std::make_unique<LakeCatalog>(std::move(options));
}

}  // namespace weir::rows
