// The names by which a query may call the columns of what follows its FROM. A value.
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
  bool needs_table = false;  // only `t.name` and `t.*` find it, as a side's column of USING
  /// Of a subquery without an alias: the table that the column had within it. Using it gives a notice.
  std::string inner_table = {};
};

struct Scope {
  std::vector<NamedColumn> columns;

  /// Each column of the relation by its name, in the table `alias`, which may be empty.
  static Scope of(const Relation& relation, const std::string& alias = {});
  /// The names of both sides, over `joined`, which has the left side's columns and then, from `left_width` on, the right side's. Types are
  /// those of `joined`. Throws SqlError at `place` if a table's name is on both sides.
  static Scope joined(const Scope& left, const Scope& right, std::size_t left_width, const Attributes& joined, const Place& place);

  struct Found {
    const NamedColumn* column = nullptr;
    std::size_t names = 1;  // of the path, that were used
    bool by_inner_table = false;
  };
  /// In `a.b`, a is a table first, then a column. A name that matches none may match a single one in another case. Throws SqlError if
  /// several match.
  std::optional<Found> find(const syntax::Path& path) const;
  /// Throws SqlError with the nearest name.
  [[noreturn]] void fail_unknown(const syntax::Path& path) const;
  /// What `*` or `table.*` stands for; none if there is no such table.
  std::vector<const NamedColumn*> star(const syntax::Path& table) const;
};

}  // namespace weir::sql
