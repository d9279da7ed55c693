// Rewrites a subquery in an expression into a join with the enclosing block. `x IN (q)` and `x < SOME (q)` are TRUE if a row of q makes the
// comparison TRUE, otherwise NULL if a row makes it NULL, and otherwise FALSE. That takes two joins: an equi-join for the first case, and a
// join with only a few distinct right rows for the second.
#include <weir/rows/calls.hpp>
#include <weir/rows/simplify.hpp>
#include <weir/sql/calc.hpp>
#include <weir/sql/clauses.hpp>
#include <weir/sql/clock_conditions.hpp>
#include <weir/sql/grouped.hpp>
#include <weir/sql/join.hpp>
#include <weir/sql/postgres_expressions.hpp>
#include <weir/sql/recursive_query.hpp>
#include <weir/sql/subquery_join.hpp>

namespace weir::sql {
namespace {

class SubqueryBinder {
 public:
  SubqueryBinder(QueryBinder& binder, const syntax::Expr& syntax_node, Block& block)
      : binder_(binder),
        node_(syntax_node),
        block_(block),
        operands_(bind_operands()),
        subquery_(binder.bind_subquery(*syntax_node.query, block)),
        first_inner_(static_cast<std::uint32_t>(block.relation->width())) {
    if (syntax_node.kind == syntax::Expr::Kind::Exists) return;
    const std::size_t wanted = syntax_node.kind == syntax::Expr::Kind::Subquery ? 1 : operands_.size();
    if (binder.context().follows_postgres() && operands_.size() == 1)
      operands_[0] = with_inferred_type(node_.arguments[0], operands_[0], postgres_oid(subquery_.values[0].type()), binder.context());
    if (subquery_.values.size() == wanted) return;
    if (wanted > 1 && subquery_.values.size() == 1 && subquery_.values.front().type().id == rows::TypeId::Row) {
      operands_ = {bind_call("ROW", operands_, syntax_node.location, binder.context())};
      return;
    }
    throw SqlError(sqlstate::kSyntaxError, syntax_node.location,
                   "this subquery must have " + (wanted == 1 ? "one column" : std::to_string(wanted) + " columns") + ", and has " +
                       std::to_string(subquery_.values.size()));
  }

  Expression value() {
    if (node_.kind == syntax::Expr::Kind::Subquery) return scalar();
    if (always_exists()) return rows::boolean_of(true);
    Expression found = mark(matching());
    const Test nulls_test = null_test();
    if (nulls_test.condition.is_false()) return found;
    return rows::any_of({found, rows::all_of({mark(nulls_test), rows::null_of(found.type())})});
  }

  void keep_where_true() {
    if (!always_exists()) join(JoinType::Semi, matching());
  }

  void keep_where_false() {
    if (always_exists()) {
      block_.relation = filtered(block_.relation, rows::boolean_of(false), node_.location);
      return;
    }
    join(JoinType::Anti, matching());
    if (const Test nulls_test = null_test(); !nulls_test.condition.is_false()) join(JoinType::Anti, nulls_test);
  }

 private:
  /// The right side of a join and its condition, whose columns are numbered as in the subquery's expressions.
  struct Test {
    RelationPtr relation;
    Expression condition;
  };

  Expressions bind_operands() {
    if (node_.arguments.empty()) return {};
    const syntax::Expr& operand = node_.arguments.front();
    Expressions operands;
    for (const syntax::Expr& part : operand.is_call("ROW") ? std::span(operand.arguments) : std::span(&operand, 1))
      operands.push_back(binder_.bind(part, block_, "the operand of a subquery"));
    for (const Expression& value : operands) refuse_clock_condition(value, binder_.settings(), operand.location);
    return operands;
  }

  /// As in Flink, an aggregate of empty input produces a row for EXISTS and for a correlated scalar subquery, but not for IN or for an
  /// uncorrelated scalar subquery.
  bool always_exists() const { return node_.kind == syntax::Expr::Kind::Exists && !subquery_.values_of_no_rows.empty(); }
  std::string comparison() const { return node_.kind == syntax::Expr::Kind::SomeQuery ? node_.text : "="; }
  bool is_inner(const Expression& value) const { return value.has_columns() && rows::columns_of(value).front() >= first_inner_; }

  Expression compared_with(const Expressions& values) const {
    Expressions comparisons;
    for (std::size_t i = 0; i < operands_.size(); ++i)
      comparisons.push_back(bind_call(comparison(), {operands_[i], values[i]}, node_.location, binder_.context()));
    if (operands_.size() > 1 && comparison() != "=")
      throw SqlError(sqlstate::kFeatureNotSupported, node_.location, "Weir supports SOME and ALL over several columns only with = and <>");
    return rows::all_of(std::move(comparisons));
  }

  Test matching() {
    const bool ordered = comparison().starts_with('>') || comparison() == "<" || comparison() == "<=";
    const Expression& value = subquery_.values.front();
    const Expression compared = compared_with(subquery_.values);
    if (!ordered || !subquery_.condition.is_true() || !is_inner(value) || value.type().is_nested() ||
        postgres_oid(value.type()) == oids::kJsonb)
      return {subquery_.relation, rows::all_of({subquery_.condition, compared})};
    // Comparing with the minimum or the maximum is equivalent, and avoids comparing every pair.
    const auto kind = comparison().starts_with('>') ? rows::AggregateKind::Min : rows::AggregateKind::Max;
    BoundAggregate extreme = aggregate_of(kind, {rows::shift_columns(value, -std::int64_t{first_inner_})}, node_.location);
    extreme.call.has_postgres_reals = binder_.context().dialect == Dialect::Postgres && value.type().is_real();
    const RelationPtr relation = grouped(binder_, subquery_.relation, {{}, {extreme}, node_.location});
    return {relation, compared_with({rows::shift_columns(relation->column(0), first_inner_)})};
  }

  /// Returns the test for rows that make the comparison NULL.
  Test null_test() const {
    const Expression compared = compared_with(subquery_.values);
    if (!compared.type().nullable) return {subquery_.relation, rows::boolean_of(false)};
    const Expression& value = subquery_.values.front();
    if (operands_.size() > 1 || !is_inner(value) || value.type().is_nested())
      return {subquery_.relation, rows::all_of({subquery_.condition, rows::is_null(compared)})};
    const Expression operand_is_null = rows::is_null(operands_.front());
    if (!value.type().nullable) return {subquery_.relation, rows::all_of({subquery_.condition, operand_is_null})};
    // IS NULL becomes a column of its own, so that the join stores at most two distinct rows per key instead of every value.
    const Extended nulls =
        extended(subquery_.relation, {rows::is_null(rows::shift_columns(value, -std::int64_t{first_inner_}))}, node_.location);
    const Expression value_is_null = rows::shift_columns(nulls.relation->column(nulls.columns.front()), first_inner_);
    return {nulls.relation, rows::all_of({subquery_.condition, rows::any_of({operand_is_null, value_is_null})})};
  }

  void join(JoinType type, const Test& test) {
    JoinClause clause = cross_join_of(binder_, block_.relation, test.relation, node_.location);
    clause.type = type;
    const std::uint32_t added = clause.first_column(kRightSide) - first_inner_;
    clause.condition = rows::rewrite(test.condition, [&](const Expression& part) -> std::optional<Expression> {
      if (!part.is_column() || part.index() < first_inner_) return std::nullopt;
      return rows::shift_columns(part, added);
    });
    block_.relation = joined(std::move(clause));
  }

  Expression mark(const Test& test) {
    join(JoinType::Mark, test);
    return block_.relation->column(static_cast<std::uint32_t>(block_.relation->width() - 1));
  }

  Expression scalar() {
    JoinClause clause = cross_join_of(binder_, block_.relation, subquery_.relation, node_.location);
    clause.type = JoinType::Left;
    clause.condition = subquery_.condition;
    const bool is_single =
        !subquery_.values_of_no_rows.empty() || subquery_.relation->properties().is_unique(plan_join(clause).key_columns(kRightSide));
    clause.single_match = !is_single;
    const bool has_row_for_no_rows = !clause.condition.is_true() || binder_.settings().aggregates_empty_input();
    const Expressions values =
        values_of_left_join(clause, subquery_.values, has_row_for_no_rows ? subquery_.values_of_no_rows : Expressions());
    block_.relation = joined(std::move(clause));
    return values.front();
  }

  QueryBinder& binder_;
  const syntax::Expr& node_;
  Block& block_;
  Expressions operands_;  // the left operands of IN and SOME
  Subquery subquery_;
  std::uint32_t first_inner_;  // the index of the subquery's first column in its expressions
};

}  // namespace

Expression bind_subquery_value(QueryBinder& binder, const syntax::Expr& subquery, Block& block) {
  try {
    return SubqueryBinder(binder, subquery, block).value();
  } catch (const CorrelatedRecursion& error) {
    if (auto value = error.deferred(subquery, binder.context())) return *value;
    throw;
  }
}

void filter_by_subquery(QueryBinder& binder, const syntax::Expr& conjunct, Block& block) {
  const syntax::Expr* syntax_node = &conjunct;
  bool negated = false;
  for (; syntax_node->is_call("NOT"); syntax_node = &syntax_node->arguments.front()) negated = !negated;
  SubqueryBinder subquery(binder, *syntax_node, block);
  if (negated) subquery.keep_where_false();
  else subquery.keep_where_true();
}

}  // namespace weir::sql
