// The part of the expression binder that applies only to queries of the PostgreSQL port: parameters, intervals, and calls. The context
// must have a PostgresContext. All functions throw SqlError.
#pragma once

#include <functional>
#include <optional>

#include <weir/sql/expression_binder.hpp>
#include <weir/sql/postgres_context.hpp>

namespace weir::sql {

/// Returns a parameter as a constant. One without a type is like a string literal. Throws rows::CallError.
rows::Expression postgres_parameter(const PostgresParameter& parameter, const ExpressionContext& context);
/// Binds a parameter or an interval. Returns nullopt for other expressions.
std::optional<rows::Expression> bind_postgres_literal(const syntax::Expr& literal, const ExpressionContext& context);
/// If `written` is a string literal or a parameter without a type, returns its value in `type`, and otherwise `bound`.
rows::Expression with_inferred_type(const syntax::Expr& written, const rows::Expression& bound, Oid type, const ExpressionContext& context);

bool is_postgres_call(const syntax::Expr& call, const ExpressionContext& context);
rows::Expression bind_postgres_call(const syntax::Expr& call, const std::function<rows::Expression(const syntax::Expr&)>& bind,
                                    const ExpressionContext& context);

/// SUM and AVG of intervals collect an array, which this reduces. DISTINCT is completed for the arrays of these and of ARRAY_AGG.
/// NTILE and GROUPING become integers. Other values are unchanged.
rows::Expression finish_postgres_aggregate(const syntax::Expr& call, const rows::Expression& value, const ExpressionContext& context);
/// Converts a constant interval to Flink's type, for windows and frames. Any other constant is returned unchanged.
rows::Expression as_flink_constant(const rows::Expression& constant);

}  // namespace weir::sql
