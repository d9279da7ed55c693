// A table's definition can be assembled from several statements: its own CREATE, the table that it is LIKE, the query that fills it, and
// later ALTERs. All functions throw SqlError.
#pragma once

#include <vector>

#include <weir/sql/job_planner.hpp>
#include <weir/sql/statement.hpp>

namespace weir::sql {

/// Normalizes a definition as CatalogEntry::table requires: names are unique and resolved, and the key is NOT NULL.
syntax::TableDefinition checked_definition(syntax::TableDefinition table);

/// CREATE TABLE ... LIKE source.
syntax::TableDefinition definition_like(const syntax::Statement& create, const syntax::TableDefinition& source);

/// CREATE TABLE ... AS a query with these columns.
syntax::TableDefinition definition_of_query(const syntax::Statement& create, const std::vector<DescribedColumn>& results);

/// ALTER TABLE with SET, RESET, ADD, MODIFY or DROP.
syntax::TableDefinition altered_definition(const syntax::Statement& alter, syntax::TableDefinition table);

}  // namespace weir::sql
