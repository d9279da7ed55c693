#include <weir/tables/builtin_tables.hpp>

namespace weir::rows {

TableConnectors builtin_connectors() {
  return {.by_name = {{"filesystem", filesystem_connector()},
                      {"datagen", datagen_connector()},
                      {"faker", faker_connector()},
                      {"nexmark", nexmark_connector()},
                      {"savepoint", savepoint_connector()},
                      {"socket", socket_connector()},
                      {"print", print_connector()},
                      {"blackhole", blackhole_connector()}}};
}

}  // namespace weir::rows
