#include <weir/tables/trial_files.hpp>

#include <algorithm>
#include <utility>

namespace weir::rows {
namespace {

GraphNode trial_file_sink(const std::string& directory, const TableSpec& table, WritePlan plan) {
  TableSpec files{.name = table.name, .columns = {}};
  std::uint32_t written = 0;
  for (const TableColumn& column : table.columns) {
    if (!column.is_virtual) files.columns.push_back({column.name, plan.type->fields().at(written++).type});
  }
  std::string folder = table.name;
  std::ranges::replace(folder, '/', '_');
  files.options.set("connector", "filesystem");
  files.options.set("path", directory + "/" + folder);
  files.options.set("format", plan.changes == RowChanges::Appends ? "json" : "debezium-json");
  files.options.set("auto-compaction", "true");  // rows appear at each checkpoint
  plan.overwrites = false;
  return ConnectedTable(std::move(files), builtin_connectors()).sink(plan);
}

}  // namespace

Trial trial_into_files(std::string directory) {
  return {[directory = std::move(directory)](const TableSpec& table, const WritePlan& plan) {
    return trial_file_sink(directory, table, plan);
  }};
}

}  // namespace weir::rows
