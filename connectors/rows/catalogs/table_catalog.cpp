#include <weir/tables/table_catalog.hpp>

#include <weir/tables/jdbc_catalog.hpp>
#include <weir/tables/lake_catalog.hpp>

namespace weir::rows {

bool is_catalog_type(std::string_view type) { return type == "jdbc" || type == "iceberg"; }

std::unique_ptr<TableCatalog> make_catalog(TableOptions options) {
  if (options.text("type") == "iceberg") return lake_catalog(std::move(options));
  return jdbc_catalog(std::move(options));
}

}  // namespace weir::rows
