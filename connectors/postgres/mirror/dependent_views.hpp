// PostgreSQL refuses to change the type of a column that a view reads, or to drop it. These statements work around that on the server,
// where they see the effects of the statements before them. Tables and columns are quoted.
#pragma once

#include <string>

namespace weir::postgres {

/// Runs an ALTER TABLE. If views are in its way, it drops them and creates them again, with their owners, options, privileges, comments,
/// indexes, rules and triggers.
std::string with_recreated_views(const std::string& table, const std::string& statement);

/// Fills the materialized views that such statements have created again in this transaction. Run it when their table has its rows.
std::string refresh_of_recreated_views();

/// Drops a column. If views read it, the column is emptied and gets the name `unused` instead.
std::string drop_unless_viewed(const std::string& table, const std::string& column, const std::string& unused);

}  // namespace weir::postgres
