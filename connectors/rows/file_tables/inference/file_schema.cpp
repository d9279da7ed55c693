#include <weir/tables/file_schema.hpp>

#include <filesystem>

#include <weir/connectors/file_rows.hpp>
#include <weir/connectors/file_set.hpp>
#include <weir/tables/builtin_tables.hpp>
#include <weir/tables/csv_inference.hpp>
#include <weir/tables/json_inference.hpp>
#include <weir/tables/local_table.hpp>

namespace weir::rows {

std::vector<std::string> files_to_sample(const TableOptions& options) {
  constexpr std::size_t kMaxFiles = 10;  // enough for optional fields to appear, without delaying the start
  const std::string folder = absolute_name(local_path(options) + "/");
  std::optional<Regex> pattern = path_pattern(options);
  const FileListing listing = list_files(files_pattern(options));
  std::vector<std::string> files;
  for (const std::string& file : listing.files) {
    const std::string path = absolute_name(file);
    if (path.starts_with(folder) && is_hidden_path(std::string_view(path).substr(folder.size()))) continue;
    if (std::error_code gone; std::filesystem::is_regular_file(path, gone) && (!pattern || pattern->find(path))) files.push_back(path);
    if (files.size() == kMaxFiles) break;
  }
  return files;
}

FileSchema infer_file_schema(const TableOptions& options, const std::vector<std::string>& files) {
  const std::string format = options.text("format").value_or("");
  if (files.empty() || (format != "csv" && format != "json")) return {};
  TableSpec table{};
  table.options = options;
  const TableOptions with_defaults = ConnectedTable(std::move(table), builtin_connectors()).spec().options.under(format + ".");
  if (format == "json") return {.fields = infer_json_fields(with_defaults, files)};
  return with_defaults.enabled("header") ? infer_csv_schema(with_defaults, files) : FileSchema{};
}

}  // namespace weir::rows
