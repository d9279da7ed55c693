#include <weir/postgres_tables/postgres_connectors.hpp>
#include <weir/tables/table_modules.hpp>

extern "C" void weir_postgres_connector(const std::string& name, weir::rows::TableConnectorPtr& connector) {
  connector = name == "jdbc" ? weir::rows::jdbc_connector() : weir::rows::postgres_cdc_connector();
}
