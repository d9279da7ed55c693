// The contents of pg_catalog as one query sees them. The OID of a relation or a schema is a hash of its name, so it is the same on all
// nodes and in all sessions.
#pragma once

#include <map>
#include <string>
#include <vector>

#include <weir/sql/postgres_context.hpp>
#include <weir/sql/relation.hpp>
#include <weir/sql/system_tables.hpp>

namespace weir::sql {

/// Null unless the path names a table or a view of pg_catalog or information_schema.
const SystemTable* find_system_table(const syntax::Path& path, const PostgresContext& context);
/// Returns the rows of a system table that is not a view.
RelationPtr system_table_rows(const SystemTable& table, const PostgresContext& context, const Location& location);

/// An object that a regclass, a regtype or a similar type can refer to.
struct SystemObject {
  Oid oid = 0;
  std::string name;
  std::string schema = {};
  bool is_visible = true;  // its unqualified name finds it
};
std::vector<SystemObject> system_objects(Oid reference_type, const PostgresContext& context);

/// Splits `a."B"` into its identifiers, as PostgreSQL's parse_ident does.
std::vector<std::string> split_identifier(std::string_view text);

}  // namespace weir::sql
