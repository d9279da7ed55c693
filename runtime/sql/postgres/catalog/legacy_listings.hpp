// Weir 0.17 listed its views under each of psql's \dt, \dv and \dm, and had no system schemas. No contents of pg_catalog give these
// answers, so the legacy dialect adjusts two conditions on its columns:
//
//   relkind IN ('r', ...), relkind IN ('m', ...)    also hold for a view
//   nspname <> 'pg_toast', without a table name     also excludes the other system schemas, for JDBC's getSchemas()
#pragma once

#include <weir/sql/expression_binder.hpp>

namespace weir::sql {

/// Returns nullopt for any other call. `arguments` are the bound arguments of `call`.
std::optional<rows::Expression> legacy_listing_condition(const syntax::Expr& call, rows::Expressions arguments);

}  // namespace weir::sql
