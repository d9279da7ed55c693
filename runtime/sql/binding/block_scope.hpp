// Resolves the names, aggregates, window functions and subqueries of an expression within a SELECT. A BlockScope lives while one expression
// is bound.
#pragma once

#include <functional>
#include <map>
#include <string_view>
#include <unordered_map>

#include <weir/sql/query_binder.hpp>

namespace weir::sql {

/// The values of calls that were bound in advance, by their node in the syntax tree.
using BoundCalls = std::map<const syntax::Expr*, Expression>;

/// The values that remain available after GROUP BY.
struct Grouping {
  std::unordered_map<Expression, Expression, Expression::Hash> keys;  // maps a key over the input rows to the same key over the groups
  BoundCalls calls;

  /// Returns true if an expression over the input rows can be computed from the keys alone.
  bool covers(const Expression& value) const;
  /// Rewrites an expression over the input rows into one over the groups. Throws SqlError for a column that is not a key.
  Expression of_groups(const Expression& value, const Location& location) const;
};

/// Thrown when a clause uses correlated columns in a position from which they cannot be deferred to the join with the enclosing query. The
/// SELECT is then bound again with these columns joined in. If that does not help, this is the error that the user sees.
class OuterColumnsWanted final : public SqlError {
 public:
  OuterColumnsWanted(const Location& location, std::string_view clause, const Block* block, ColumnList wanted)
      : SqlError(sqlstate::kFeatureNotSupported, location, "Weir does not support a correlated column in " + std::string(clause)),
        outer(block),
        columns(std::move(wanted)) {}

  const Block* outer;
  ColumnList columns;  // columns of the outer block's relation, ascending
};

bool is_subquery(const syntax::Expr& expression);
/// Returns true if the expression or any part of it matches. It searches FILTER and OVER, but not subqueries.
bool any_part(const syntax::Expr& expression, const std::function<bool(const syntax::Expr&)>& matches);

/// What a clause may refer to besides the columns of its block.
struct ClauseRules {
  std::string_view clause;                             // for messages
  bool takes_outer = false;                            // columns of the enclosing query
  const BoundCalls* windows = nullptr;                 // calls with OVER
  const std::vector<syntax::Item>* aliases = nullptr;  // aliases of the select list, unless a column has the same name
  bool aliases_first = false;                          // aliases take precedence over columns
  const BoundCalls* subqueries = nullptr;              // subqueries that were bound in advance
};

/// If `name` is a single identifier, returns the item with that alias; otherwise null.
const syntax::Item* item_called(const syntax::Expr& name, const std::vector<syntax::Item>& items);

class BlockScope final : public ExpressionScope {
 public:
  BlockScope(QueryBinder& binder, Block& block, ClauseRules rules) : binder_(binder), block_(block), rules_(rules) {}

  Resolved resolve(const syntax::Path& path) override;
  std::optional<Expression> intercept(const syntax::Expr& expression) override;

 private:
  const syntax::Item* aliased_item(const syntax::Expr& expression) const;
  /// Resolves a name in an enclosing block, which may in turn import it from a block further out.
  std::optional<Resolved> resolve_in(const Block* block, const syntax::Path& path) const;
  /// Rewrites an expression over the enclosing block into one over this block's rows.
  Expression imported_into(const Block& block, const Expression& value, const Location& location) const;
  std::optional<Expression> bind_of_groups(const syntax::Expr& expression);

  QueryBinder& binder_;
  Block& block_;
  ClauseRules rules_;
  bool of_rows_ = false;  // in a grouped block: a part without aggregates is being bound over the input rows
};

}  // namespace weir::sql
