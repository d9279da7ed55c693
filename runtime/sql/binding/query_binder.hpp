// Turns queries into relations. A SELECT is bound on a Block that grows clause by clause:
//
//   FROM -> WHERE -> GROUP BY -> HAVING -> OVER -> QUALIFY -> select list -> DISTINCT -> ORDER BY and LIMIT
//
// Subqueries and OVER only append columns to the block's relation, so expressions that were bound earlier stay valid. The clauses that need
// stateful operators are bound by the functions of clauses.hpp, which call back into this class. All functions throw SqlError. Not
// thread-safe.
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

/// In an expression of a subquery, column kOuterColumns + i refers to column i of the enclosing block's relation.
inline constexpr std::uint32_t kOuterColumns = 1U << 24U;
bool has_outer_columns(const Expression& expression);
/// Returns the correlated columns as indexes of the enclosing block, ascending.
ColumnList outer_columns_of(const Expression& expression);

/// A query block: the part of a SELECT that has been bound so far.
struct Block {
  RelationPtr relation;
  Scope scope = {};
  const Block* outer = nullptr;  // for a subquery: the block in which unresolved names are searched next
  /// For a correlated subquery: the columns that must equal values of the enclosing row. GROUP BY, DISTINCT, OVER and LIMIT are evaluated
  /// separately for each value of these columns.
  ColumnList correlation = {};
  /// Set after GROUP BY. `scope` then still describes the rows before grouping.
  std::shared_ptr<const Grouping> grouping = {};
  /// Maps each column of the enclosing block that was joined in to its column among the rows of `scope`.
  std::map<std::uint32_t, std::uint32_t> imported = {};
  /// Record where the names of this block and of its subqueries have been found: in this block, or in an enclosing one.
  mutable bool uses_own_column = false;
  mutable bool uses_outer_column = false;
};

/// A decorrelated subquery: `relation` does not refer to the enclosing query. For a row of the enclosing block, the subquery's result is
/// `values` for each row of `relation` that satisfies `condition`. Both number their columns as a join does: first those that the enclosing
/// relation had at the time of the call, then those of `relation`.
struct Subquery {
  RelationPtr relation;
  Expression condition;  // TRUE if it is not correlated
  Expressions values;    // mostly just columns
  std::vector<std::string> names;
  /// For an aggregate without GROUP BY, HAVING and LIMIT: its `values` if no row matches, such as 0 for COUNT. Otherwise empty.
  Expressions values_of_no_rows = {};
};

class QueryBinder {
 public:
  using StateTtl = std::optional<ScriptSettings::Milliseconds>;  // empty if state never expires

  /// All arguments must outlive the binder.
  QueryBinder(const Catalog& catalog, const ScriptSettings& settings, NamedRelations& named, std::vector<Notice>& notices);
  QueryBinder(const QueryBinder&) = delete;
  QueryBinder& operator=(const QueryBinder&) = delete;
  ~QueryBinder();

  const ScriptSettings& settings() const { return settings_; }
  const rows::TableConnectors& connectors() const;
  const ExpressionContext& context() const { return context_; }
  const rows::Session& session() const { return context_.session; }
  void notice(const Location& location, std::string message);
  /// Returns the TTL of a join's state for the table with this alias or name: from the SELECT's STATE_TTL hint, or else from SET.
  StateTtl state_ttl_of(const std::string& table) const;
  /// Returns the retry policy that the SELECT's LOOKUP hint sets for the table with this alias or name.
  LookupRetry retry_of(const std::string& table) const;
  bool is_broadcast(const std::string& table) const { return hints_.broadcast.contains(table); }
  /// Counts one more rebinding of a part of the statement. Returns false beyond a limit, since nested rebindings multiply.
  bool may_bind_again();

  /// Binds an uncorrelated query. The result's columns have the names that the query gives them.
  RelationPtr bind_query(const syntax::Query& query);
  RelationPtr bind_view(const CatalogEntryPtr& view);
  /// Throws if the correlation cannot be rewritten as a join.
  Subquery bind_subquery(const syntax::Query& query, const Block& outer);
  /// Binds an item of FROM, such as a table or a join, under its alias. `outer` is passed on to the result.
  Block bind_from(const syntax::From& from, const Block* outer);
  /// The same for a From of the kind Table, but leaves a temporal join to the caller. For tables of the catalog see scan.hpp.
  Block bind_table(const syntax::From& from, const Block* outer);
  /// Returns a scope for `values`, with the table alias and the column aliases of `from` applied.
  static Scope scope_of(const syntax::From& from, const Expressions& values, const std::vector<std::string>& names);

  /// Binds an expression over the block's relation, to which subqueries append columns. `clause` names the clause in messages, such as
  /// "ON". OVER is rejected, and so are aggregates unless the block is grouped. The result has no correlated columns.
  Expression bind(const syntax::Expr& expression, Block& block, std::string_view clause);
  Expression bind_condition(const syntax::Expr& expression, Block& block, std::string_view clause);

 private:
  friend class SelectBinder;
  struct With;

  BoundQuery bind_any(const syntax::Query& query, const Block* outer);
  BoundQuery bind_select(const syntax::Query& query, const Block* outer);
  BoundQuery bind_values(const syntax::Query& query);
  BoundQuery bind_set(const syntax::Query& query, const Block* outer);
  RelationPtr bind_recursive(const syntax::NamedQuery& named, const Block* outer);
  RelationPtr find_with(const syntax::Path& path);
  Block bind_unnest(const syntax::From& from, Block left, const syntax::From* join);

  const Catalog& catalog_;
  ScriptSettings settings_;  // includes the STATE_TTL hint of the SELECT that is being bound
  StateTtl script_ttl_;
  SelectHints hints_;  // of the SELECT that is being bound
  NamedRelations& named_;
  ExpressionContext context_;
  const syntax::Query* outermost_ = nullptr;
  const syntax::Query* view_query_ = nullptr;  // of the innermost view that is being bound
  int rebindings_ = 0;
  With* with_ = nullptr;  // the innermost WITH clause in scope
};

}  // namespace weir::sql
