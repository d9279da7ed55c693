#include <weir/sql/table_dataset.hpp>

#include <filesystem>

#include <weir/sql/option_fingerprints.hpp>

namespace weir::sql {
namespace {

/// Each between spaces.
constexpr std::string_view kLocatingOptions =
    " catalog-database catalog-table channel database database-name exchange host hostname hosts index path port"
    " properties.bootstrap.servers queue schema-name stream table-name table-path topic topic-pattern uri url virtual-host warehouse ";

bool is_locating_option(const std::string& key) { return kLocatingOptions.find(" " + key + " ") != std::string_view::npos; }

std::string canonical_locator(const std::string& key, std::string value) {
  if (key == "url" || key == "uri") {  // the query and the user information may hold credentials
    value = value.substr(0, value.find('?'));
    return value.substr(value.rfind('@') + 1);
  }
  if (key != "path" && key != "table-path") return value;
  if (value.starts_with("file:")) value.erase(0, std::string_view("file:").size());
  if (value.find("://") != std::string::npos) return value;
  std::error_code ignored;
  return (std::filesystem::absolute(value, ignored) / "").lexically_normal().string();
}

}  // namespace

std::optional<std::string> dataset_of(const CatalogEntry& table) {
  TableLocators sorted;
  for (const auto& [key, value] : table.table.options) {
    if (is_locating_option(key.text)) sorted[key.text] = canonical_locator(key.text, value.text);
  }
  if (sorted.empty()) return std::nullopt;
  std::string dataset;
  for (const auto& [key, value] : sorted) dataset.append(key).append("=").append(value).append("\n");
  return dataset;
}

TableLocators locators_of(const rows::TableOptions& options) {
  TableLocators locators;
  for (const auto& [key, value] : options.all()) {
    if (!is_locating_option(key)) continue;
    const std::string address = without_url_credentials(key, value);
    locators[key] = canonical_locator(key, address);
    if (const std::size_t at = address.find('?'); key == "url" && at != std::string::npos) locators[key] += address.substr(at);
  }
  return locators;
}

}  // namespace weir::sql
