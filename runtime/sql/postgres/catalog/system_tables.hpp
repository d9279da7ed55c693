// The definitions of the tables and views of pg_catalog and information_schema. They have the columns of PostgreSQL 15 that clients read.
#pragma once

#include <span>
#include <string_view>

#include <weir/sql/postgres_types.hpp>

namespace weir::sql {

struct SystemTable {
  std::string_view name;  // with the schema, unless that is pg_catalog
  Oid oid;                // PostgreSQL's; 0 if it has no fixed one
  /// A query that begins with SELECT, or the columns of a table:
  ///
  ///   columns := (name [':' type] ['=' default] ' ')*
  ///
  /// A column without a type has that of the column before it. The default is otherwise false, 0 or NULL, depending on the type.
  std::string_view definition;
};

std::span<const SystemTable> system_tables();

}  // namespace weir::sql
