#include <weir/tables/table_modules.hpp>

#include <algorithm>
#include <filesystem>

#include <dlfcn.h>

#include <weir/base/confinement.hpp>
#include <weir/base/installation.hpp>
#include <weir/tables/jdbc_url.hpp>

namespace weir::rows {
namespace {

/// The folder that implements 'filesystem' or 'jdbc' for a URL scheme, or null.
const ConnectorFolder* folder_of_scheme(const std::string& scheme) {
  const auto folders = connector_folders();
  const auto found = std::ranges::find_if(
      folders, [&](const ConnectorFolder& folder) { return folder.schemes.find(" " + scheme + " ") != std::string_view::npos; });
  return scheme.empty() || found == folders.end() ? nullptr : &*found;
}

TableConnectorPtr connector_in(const ConnectorFolder& folder, const std::string& name, const std::string& option, const std::string& what) {
  TableConnectorPtr connector;
  reinterpret_cast<ConnectorEntry*>(module_function(folder, "connector", option, what))(name, connector);
  return connector;
}

}  // namespace

void* module_function(const ConnectorFolder& folder, std::string_view suffix, const std::string& option, const std::string& what) {
  const std::string module(folder.module);
  std::error_code ignored;
  const auto file = module_path(module + ".so");
  if (!std::filesystem::exists(file, ignored)) {
    throw TableError({.option = option},
                     what + " is not installed; " + installation_advice("weir-sql-" + module) + ". Missing: " + file.string());
  }
  // A module is linked to bind its own symbols at once. Its libraries may bind theirs on first use, which saves milliseconds.
  return outside_confinement([&] {
    void* const code = dlopen(file.c_str(), RTLD_LAZY | RTLD_LOCAL | RTLD_NODELETE);
    void* const function = code == nullptr ? nullptr : dlsym(code, ("weir_" + std::string(folder.name) + "_").append(suffix).c_str());
    if (function == nullptr) {
      throw TableError({.option = option}, what + " cannot be loaded; it needs Debian's " + std::string(folder.packages) +
                                               ", and the same release of weir: " + dlerror());
    }
    return function;
  });
}

const ConnectorFolder& jdbc_folder(const TableOptions& options, std::string_view key) {
  const std::string system = parse_jdbc_url(options, key).system;
  if (const ConnectorFolder* folder = folder_of_scheme("jdbc:" + system)) return *folder;
  options.refuse(key, "names the database '" + system + "', which is not supported; 'jdbc' reads and writes PostgreSQL, MySQL and MariaDB");
}

bool is_elsewhere(const TableOptions& options) {
  const std::string path = options.text("path").value_or("");
  return path.find("://") != std::string::npos && !path.starts_with("file:");
}

bool is_parquet(const TableOptions& options) { return options.text(options.has("format") ? "format" : "format.type") == "parquet"; }

TableConnectorPtr load_connector(const TableSpec& table) {
  const TableOptions& options = table.options;
  const std::string key = options.has("connector") ? "connector" : "connector.type";
  const std::string name = options.required(key);
  if (name == "jdbc") {
    const std::string url = options.has("connector.url") ? "connector.url" : "url";
    return connector_in(jdbc_folder(options, url), name, key, "the connector 'jdbc' for this database");
  }
  if (name != "filesystem") {
    const OptionTable* const declared = find_option_table(OptionTable::Kind::Connector, name);
    if (declared == nullptr || declared->folder->module.empty()) return nullptr;
    return connector_in(*declared->folder, name, key, "the connector '" + name + "'");
  }
  const std::string path = options.text("path").value_or("");
  const std::string scheme = is_elsewhere(options) ? path.substr(0, path.find("://")) : "";
  const ConnectorFolder* const store = scheme.starts_with("jdbc:") ? nullptr : folder_of_scheme(scheme);
  if (is_parquet(options) && (store != nullptr || !is_elsewhere(options)))
    return connector_in(*find_option_table(OptionTable::Kind::Format, "parquet")->folder, name, "format", "the format 'parquet'");
  return store == nullptr ? nullptr : connector_in(*store, name, key, "the connector '" + scheme + "://'");
}

}  // namespace weir::rows
