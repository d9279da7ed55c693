// PostgreSQL pads the values of char(n) with spaces, and ignores these in comparisons. Weir compares texts exactly, so a scan has to know
// which of its columns are padded. Only the server can tell.
#pragma once

#include <string>
#include <vector>

#include <weir/postgres/connection.hpp>
#include <weir/tables/table_connector.hpp>

namespace weir::rows {

/// Returns the indexes of the string fields whose columns in `from` are char(n), or a domain over it.
ColumnList find_padded_columns(postgres::Connection& server, const std::string& from, const Fields& fields);

/// Selects a padded column for a filter that keeps only the texts in `wanted`. A value that the server finds equal to one of them is
/// given in that spelling, so that the filter agrees with the server.
std::string select_as_wanted(const std::string& column, const std::vector<Datum>& wanted);

}  // namespace weir::rows
