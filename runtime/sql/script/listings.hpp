// The output of SHOW, DESCRIBE and SET, in the layout of Flink's SQL client. Passwords are masked. All functions throw SqlError.
#pragma once

#include <string>

#include <weir/sql/job_planner.hpp>

namespace weir::sql {

/// The definition of a table or a view, and its columns as the planner sees them.
std::string describe_columns(const CatalogEntry& entry, const std::vector<DescribedColumn>& columns, const syntax::Statement& statement);

/// Executes a statement of the kind Show, other than SHOW COLUMNS.
std::string show_catalog(const Catalog& catalog, const syntax::Statement& show);

std::string list_settings(const ScriptSettings& settings);

/// `%` matches any run of bytes, and `_` matches one byte.
bool name_is_like(std::string_view name, std::string_view pattern);

/// DESCRIBE MODEL.
std::string describe_model(const CatalogEntry& model);

}  // namespace weir::sql
