#include <weir/sql/correlation.hpp>

#include <utility>

#include <weir/rows/calls.hpp>
#include <weir/sql/calc.hpp>
#include <weir/sql/clauses.hpp>
#include <weir/sql/join.hpp>
#include <weir/sql/subquery_join.hpp>

namespace weir::sql {
namespace {

bool is_outer_only(const Expression& value) {
  const ColumnList columns = rows::columns_of(value);
  return !columns.empty() && columns.front() >= kOuterColumns;
}

}  // namespace

void Correlation::settle(const Location& location) {
  Expressions inner_values;
  Expressions unequal;
  for (const Expression& conjunct : std::exchange(waiting_, {})) {
    const std::size_t inner = conjunct.is_call("=") && has_outer_columns(conjunct.argument(0)) ? 1 : 0;
    if (is_outer_only(conjunct)) {
      outer_filters_.push_back(conjunct);
    } else if (conjunct.is_call("=") && !has_outer_columns(conjunct.argument(inner)) && is_outer_only(conjunct.argument(1 - inner))) {
      inner_values.push_back(conjunct.argument(inner));
      ties_.push_back({conjunct.argument(1 - inner)});
    } else {
      unequal.push_back(conjunct);
    }
  }
  if (!unequal.empty()) {
    // The equalities become the keys of that join.
    for (std::size_t i = inner_values.size(); i-- > 0; ties_.pop_back()) {
      unequal.push_back(rows::equals(inner_values[i], ties_.back().outer_value, binder_.session()));
    }
    const Expression condition = rows::all_of(std::move(unequal));
    return join_outer_values(outer_columns_of(condition), condition, location);
  }
  Extended keyed = extended(block_.relation, inner_values, location);
  block_.relation = std::move(keyed.relation);
  block_.correlation.insert(block_.correlation.end(), keyed.columns.begin(), keyed.columns.end());
}

void Correlation::import_columns(const ColumnList& columns, const Location& location) {
  if (columns.empty()) return;
  for (std::uint32_t i = 0; i < columns.size(); ++i) block_.imported[columns[i]] = static_cast<std::uint32_t>(block_.relation->width()) + i;
  join_outer_values(columns, rows::boolean_of(true), location);
}

void Correlation::join_outer_values(const ColumnList& named, const Expression& condition, const Location& location) {
  const auto width = static_cast<std::uint32_t>(block_.relation->width());
  for (std::uint32_t i = 0; i < named.size(); ++i) {
    block_.correlation.push_back(width + i);
    ties_.push_back({rows::shift_columns(block_.outer->relation->column(named[i]), kOuterColumns), true});
  }
  const ColumnList mapping = inverse_mapping(named, block_.outer->relation->width());
  const RelationPtr values = bind_distinct(binder_, with_columns(block_.outer->relation, named), location, first_columns(named.size()));
  JoinClause clause = cross_join_of(binder_, block_.relation, values, location);
  clause.condition = rows::rewrite(condition, [&](const Expression& part) -> std::optional<Expression> {
    if (!part.is_column() || part.index() < kOuterColumns) return std::nullopt;
    return Expression::column(width + mapping[part.index() - kOuterColumns], part.type(), std::string(part.name()));
  });
  block_.relation = joined(std::move(clause));
}

Expressions Correlation::condition() const {
  Expressions conjuncts = waiting_;
  for (std::size_t i = 0; i < ties_.size(); ++i) {
    const Expressions sides = {block_.relation->column(block_.correlation[i]), ties_[i].outer_value};
    conjuncts.push_back(ties_[i].null_matches ? rows::negation_of(rows::make_call("IS DISTINCT FROM", sides, binder_.session()))
                                              : rows::equals(sides[0], sides[1], binder_.session()));
  }
  conjuncts.insert(conjuncts.end(), outer_filters_.begin(), outer_filters_.end());
  return conjuncts;
}

}  // namespace weir::sql
