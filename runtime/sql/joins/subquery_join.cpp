#include <weir/sql/subquery_join.hpp>

#include <weir/rows/calls.hpp>
#include <weir/rows/simplify.hpp>
#include <weir/sql/calc.hpp>

namespace weir::sql {

JoinClause cross_join_of(const QueryBinder& binder, RelationPtr left, RelationPtr right, const Location& location) {
  const std::optional<Duration> ttl = binder.settings().state_ttl;
  return {.sides = {std::move(left), std::move(right)},
          .condition = rows::boolean_of(true),
          .location = location,
          .zone = binder.session().zone,
          .time_to_live = {ttl, ttl},
          .batch = binder.settings().batch};
}

Expressions values_of_left_join(JoinClause& clause, const Expressions& values, const Expressions& otherwise) {
  const std::uint32_t first_right = clause.first_column(kRightSide);
  const std::uint32_t end = clause.width();
  Expressions results;
  for (std::size_t i = 0; i < values.size(); ++i) {
    const Expression value = rows::rewrite(values[i], [&](const Expression& part) -> std::optional<Expression> {
      if (!part.is_column() || part.index() < first_right) return std::nullopt;
      return part.with_type(part.type().or_null());
    });
    const Expression missing = otherwise.empty() ? rows::null_of(value.type()) : rows::simplify(otherwise[i]);
    if (missing.is_null() && value.type().nullable && rows::rejects_nulls(rows::is_not_null(value), first_right, end)) {
      results.push_back(value);
      continue;
    }
    if (clause.width() == end)
      clause.sides[kRightSide] = extended(clause.sides[kRightSide], {rows::boolean_of(true)}, clause.location).relation;
    const Expression found = Expression::column(end, rows::DataType::of(rows::TypeId::Boolean).or_null(), "found");
    results.push_back(rows::if_else(rows::is_not_null(found), value, missing, {clause.zone}));
  }
  return results;
}

}  // namespace weir::sql
