// The names by which a query can refer to the columns of its FROM clause. A value type.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include <weir/sql/expression_binder.hpp>
#include <weir/sql/relation.hpp>

namespace weir::sql {

struct NamedColumn {
  std::vector<std::string> table;  // the alias, or catalog, database and name; may be empty
  std::string name;
  Expression value;          // over the relation; mostly just a column
  bool needs_table = false;  // only `t.name` and `t.*` find it, as for one side's copy of a USING column
  /// For a subquery without an alias: the column's table inside the subquery. Using that name gives a notice.
  std::string inner_table = {};
  // These are used only on the PostgreSQL port.
  bool is_padded = false;          // an outer join may lack its table's row
  bool is_function_value = false;  // the only column of a function in FROM, which the function's alias also finds
  bool proves_row = false;         // it is NULL only if an outer join lacks its table's row
};

struct Scope {
  std::vector<NamedColumn> columns;

  /// Returns a scope with each column of the relation under its name, in the table `alias`, which may be empty.
  static Scope of(const Relation& relation, const std::string& alias = {});
  /// Combines the scopes of both sides of a join. `joined` has the left side's columns and then, from `left_width` on, the right side's,
  /// and supplies the types. Throws SqlError at `location` if both sides have a table of the same name.
  static Scope joined(const Scope& left, const Scope& right, std::size_t left_width, const Attributes& joined, const Location& location);

  struct Found {
    const NamedColumn* column = nullptr;
    std::size_t names = 1;  // how many names of the path were consumed
    bool by_inner_table = false;
  };
  /// In `a.b`, a is tried as a table first and then as a column. A name without an exact match may match a single name case-insensitively.
  /// Throws SqlError if the name is ambiguous.
  std::optional<Found> find(const syntax::Path& path) const;
  /// Finds a field of a ROW column whose column is omitted: `zip` or `t.zip` for `t.address.zip`. The least deeply nested field wins.
  /// Throws SqlError if there are several.
  std::optional<ExpressionScope::Resolved> find_field(const syntax::Path& path) const;
  /// Throws SqlError, suggesting the most similar name.
  [[noreturn]] void fail_unknown(const syntax::Path& path) const;
  /// Returns the columns that `*` or `table.*` expands to; none if there is no such table.
  std::vector<const NamedColumn*> star(const syntax::Path& table) const;
};

}  // namespace weir::sql
