// Makes relations of queries. A SELECT is bound on a Block that grows clause by clause:
//
//   FROM -> WHERE -> GROUP BY -> HAVING -> OVER -> QUALIFY -> the list -> DISTINCT -> ORDER BY and LIMIT
//
// Subqueries and OVER add columns at the end of the block's relation, so what was bound before stays valid. The clauses that need
// operators with state are bound by the functions of clauses.hpp, which call back here. All functions throw SqlError. One thread.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include <weir/sql/scope.hpp>
#include <weir/sql/select_hints.hpp>

namespace weir::rows {
struct TableConnectors;
}

namespace weir::sql {

struct BoundQuery;
struct Grouping;
class NamedRelations;

/// In what is bound within a subquery, column kOuterColumns + i is column i of the enclosing block's relation.
inline constexpr std::uint32_t kOuterColumns = 1U << 24U;
bool has_outer_columns(const Expression& expression);
/// In the numbers of the enclosing block, ascending.
ColumnList outer_columns_of(const Expression& expression);

/// A SELECT as far as it is bound.
struct Block {
  RelationPtr relation;
  Scope scope = {};
  const Block* outer = nullptr;  // of a subquery: where names are looked for next
  /// Of a correlated subquery: the columns that must equal values of the enclosing row. Whatever looks at several rows (GROUP BY,
  /// DISTINCT, OVER, LIMIT) does so for each value of these by itself.
  ColumnList correlation = {};
  /// Behind GROUP BY, where `scope` is still that of the rows that were grouped.
  std::shared_ptr<const Grouping> grouping = {};
  /// Columns of the enclosing block that were joined in, and the columns that have them among the rows of `scope`.
  std::map<std::uint32_t, std::uint32_t> imported = {};
};

/// A query that may name columns of an enclosing one, as a relation that does not. For a row of the enclosing block, it gives `values`
/// for each row of `relation` for which `condition` is TRUE. In both, columns are numbered as in a join: the enclosing relation's as it
/// was at the call, then those of `relation`.
struct Subquery {
  RelationPtr relation;
  Expression condition;  // TRUE if it is not correlated
  Expressions values;    // mostly just columns
  std::vector<std::string> names;
  /// Of an aggregate without GROUP BY, HAVING and LIMIT, else empty: its `values` where `relation` has no such row, such as 0 for COUNT.
  Expressions values_of_no_rows = {};
};

class QueryBinder {
 public:
  using StateTtl = std::optional<ScriptSettings::Milliseconds>;  // empty: for ever

  /// Borrows all.
  QueryBinder(const Catalog& catalog, const ScriptSettings& settings, NamedRelations& named, std::vector<Notice>& notices);
  QueryBinder(const QueryBinder&) = delete;
  QueryBinder& operator=(const QueryBinder&) = delete;
  ~QueryBinder();

  const ScriptSettings& settings() const { return settings_; }
  const rows::TableConnectors& connectors() const;
  const ExpressionContext& context() const { return context_; }
  const rows::Session& session() const { return context_.session; }
  void notice(const Place& place, std::string message);
  /// How long a join keeps the rows of the table that has this alias or name: by the SELECT's hint STATE_TTL, or else by SET.
  StateTtl state_ttl_of(const std::string& table) const;
  /// What the SELECT's hint LOOKUP says of the table that has this alias or name.
  LookupRetry retry_of(const std::string& table) const;
  /// Counts that a part of the statement is bound once more. False when that has happened too often, since nested parts multiply.
  bool may_bind_again();

  /// A query that names no column of another. The result's columns have the names that it gives them.
  RelationPtr bind_query(const syntax::Query& query);
  RelationPtr bind_view(const CatalogEntryPtr& view);
  /// Throws for a kind of correlation that cannot be made a join.
  Subquery bind_subquery(const syntax::Query& query, const Block& outer);
  /// A table, a join or whatever else follows FROM, under its alias. `outer` is passed on to the result.
  Block bind_from(const syntax::From& from, const Block* outer);
  /// The same for a From of the kind Table, whose `as_of` it leaves to the caller. Of a table of the catalog, see scan.hpp.
  Block bind_table(const syntax::From& from, const Block* outer);
  /// The names of some values under the alias, and the aliases of columns, that `from` has.
  static Scope scope_of(const syntax::From& from, const Expressions& values, const std::vector<std::string>& names);

  /// Over the block's relation, which subqueries in it make wider. `clause` is for messages: "ON". Aggregates are refused unless the block
  /// is grouped, and so is OVER. The result has no columns of an enclosing query.
  Expression bind(const syntax::Expr& expression, Block& block, std::string_view clause);
  Expression bind_condition(const syntax::Expr& expression, Block& block, std::string_view clause);

 private:
  friend class SelectBinder;
  struct With;

  BoundQuery bind_any(const syntax::Query& query, const Block* outer);
  BoundQuery bind_select(const syntax::Query& query, const Block* outer);
  BoundQuery bind_values(const syntax::Query& query);
  BoundQuery bind_set(const syntax::Query& query, const Block* outer);
  RelationPtr find_with(const syntax::Path& path);
  Block bind_unnest(const syntax::From& from, Block left, const syntax::From* join);

  const Catalog& catalog_;
  ScriptSettings settings_;  // with the hint STATE_TTL of the SELECT that is being bound
  StateTtl script_ttl_;
  SelectHints hints_;  // of the SELECT that is being bound
  NamedRelations& named_;
  ExpressionContext context_;
  const syntax::Query* outermost_ = nullptr;
  int rebindings_ = 0;
  With* with_ = nullptr;  // the innermost
};

}  // namespace weir::sql
