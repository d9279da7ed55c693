// Two scripts with the same name may share a checkpoint directory by mistake. The data that they read and write tells them apart.
#pragma once

#include <optional>
#include <string>

#include <weir/sql/catalog.hpp>

namespace weir::sql {

/// Identifies a table's data by the options that locate it, so tuning options and passwords do not count. A relative path is resolved
/// against the working directory. Empty for a table without stored data, such as `datagen` or `print`.
std::optional<std::string> dataset_of(const CatalogEntry& table);

}  // namespace weir::sql
