// Two scripts with the same name may share a checkpoint directory by mistake. The data that they read and write tells them apart.
#pragma once

#include <map>
#include <optional>
#include <string>

#include <weir/sql/catalog.hpp>
#include <weir/tables/table_options.hpp>

namespace weir::sql {

/// Identifies a table's data by the options that locate it, so tuning options and passwords do not count. A relative path is resolved
/// against the working directory. Empty for a table without stored data, such as `datagen` or `print`.
std::optional<std::string> dataset_of(const CatalogEntry& table);

using TableLocators = std::map<std::string, std::string>;
/// Returns the options that dataset_of() uses, and keeps the parameters of a URL, which can choose a schema. Tables with unequal locators
/// may still be the same one, since a server can have several addresses.
TableLocators locators_of(const rows::TableOptions& options);

}  // namespace weir::sql
