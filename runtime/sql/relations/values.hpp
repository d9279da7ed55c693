// VALUES: rows that are listed in the script.
#pragma once

#include <vector>

#include <weir/sql/relation.hpp>

namespace weir::sql {

/// Each row must have one expression per field, of that field's type and without column references.
RelationPtr listed_values(const rows::Fields& fields, std::vector<Expressions> rows, const Location& location);

/// Returns one row without columns, which is what a SELECT without FROM reads.
RelationPtr one_row(const Location& location);

/// Returns 0 for any other kind of relation.
std::size_t listed_row_count(const Relation& relation);

}  // namespace weir::sql
