// VALUES: rows that the script lists.
#pragma once

#include <vector>

#include <weir/sql/relation.hpp>

namespace weir::sql {

/// Each row has an expression without columns for each field, of its type.
RelationPtr listed_values(const rows::Fields& fields, std::vector<Expressions> rows, const Place& place);

/// One row without columns: what a SELECT without FROM reads.
RelationPtr one_row(const Place& place);

}  // namespace weir::sql
