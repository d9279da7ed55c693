// What the names, aggregates, windows and subqueries of an expression mean within a SELECT. Lives while one expression is bound.
#pragma once

#include <functional>
#include <map>
#include <string_view>
#include <unordered_map>

#include <weir/sql/query_binder.hpp>

namespace weir::sql {

/// The values of calls that were bound beforehand, by their place in the tree.
using BoundCalls = std::map<const syntax::Expr*, Expression>;

/// What is left of the rows behind GROUP BY.
struct Grouping {
  std::unordered_map<Expression, Expression, Expression::Hash> keys;  // over the rows, and over the groups
  BoundCalls calls;

  /// Whether a value of the rows is made of keys alone.
  bool covers(const Expression& value) const;
  /// A value of the rows as one of their groups. Throws SqlError for a column that is no key.
  Expression of_groups(const Expression& value, const Place& place) const;
};

/// A clause names columns of the enclosing query where they cannot wait for the join. The SELECT is then bound again with these columns
/// imported; where that does not help, this is its error.
class OuterColumnsWanted final : public SqlError {
 public:
  OuterColumnsWanted(const Place& place, std::string_view clause, const Block* block, ColumnList wanted)
      : SqlError(place, "Weir does not support a correlated column in " + std::string(clause)), outer(block), columns(std::move(wanted)) {}

  const Block* outer;
  ColumnList columns;  // of its relation, ascending
};

bool is_subquery(const syntax::Expr& expression);
/// Whether an expression or a part of it matches. It looks into FILTER and OVER, but not into subqueries.
bool any_part(const syntax::Expr& expression, const std::function<bool(const syntax::Expr&)>& matches);

/// What a clause allows beside the columns of its block.
struct ClauseRules {
  std::string_view clause;                             // for messages
  bool takes_outer = false;                            // the columns of the enclosing query
  const BoundCalls* windows = nullptr;                 // calls with OVER
  const std::vector<syntax::Item>* aliases = nullptr;  // the items of the list, where no column has their name
  bool aliases_first = false;                          // also where one has
  const BoundCalls* subqueries = nullptr;              // those that were bound beforehand
};

/// The item that has this expression for its alias, if it is a single name; else null.
const syntax::Item* item_called(const syntax::Expr& name, const std::vector<syntax::Item>& items);

class BlockScope final : public ExpressionScope {
 public:
  BlockScope(QueryBinder& binder, Block& block, ClauseRules rules) : binder_(binder), block_(block), rules_(rules) {}

  Resolved resolve(const syntax::Path& path) override;
  std::optional<Expression> intercept(const syntax::Expr& expression) override;

 private:
  const syntax::Item* aliased_item(const syntax::Expr& expression) const;
  /// Over the relation of an enclosing block, which may in turn have it from further out.
  std::optional<Resolved> resolve_in(const Block* block, const syntax::Path& path) const;
  /// A value over the enclosing block as one over this block's rows.
  Expression imported_into(const Block& block, const Expression& value, const Place& place) const;
  std::optional<Expression> bind_of_groups(const syntax::Expr& expression);

  QueryBinder& binder_;
  Block& block_;
  ClauseRules rules_;
  bool of_rows_ = false;  // in a grouped block: a part without aggregates is being bound over the rows
};

}  // namespace weir::sql
