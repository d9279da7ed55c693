// What SHOW, DESCRIBE and SET print, laid out as Flink's client has it. Passwords are stars. All functions throw SqlError.
#pragma once

#include <string>

#include <weir/sql/job_planner.hpp>

namespace weir::sql {

/// The definition of a table or a view, and its columns as the planner sees them.
std::string describe_columns(const CatalogEntry& entry, const std::vector<DescribedColumn>& columns, const syntax::Statement& statement);

/// A statement of the kind Show, but not SHOW COLUMNS.
std::string show_catalog(const Catalog& catalog, const syntax::Statement& show);

std::string list_settings(const ScriptSettings& settings);

/// DESCRIBE MODEL.
std::string describe_model(const CatalogEntry& model);

}  // namespace weir::sql
