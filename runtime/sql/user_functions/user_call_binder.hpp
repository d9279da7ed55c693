// Binds the calls of functions that are written in Java or Python. The functions throw SqlError, also if the code cannot be loaded.
#pragma once

#include <weir/rows/user_call.hpp>
#include <weir/sql/bound_aggregate.hpp>

namespace weir::sql {

enum class UserKind : std::uint8_t { None, Scalar, Table, Aggregate };

/// Returns None for anything but a call of such a function.
UserKind user_kind_of(const syntax::Expr& call, const ExpressionContext& context);

/// Binds a scalar function, or a table function as the ARRAY of its rows. A function of another kind than `wanted` is an error.
Expression bind_user_call(const syntax::Expr& call, UserKind wanted, const ArgumentBinder& bind_argument, const ExpressionContext& context);

BoundAggregate bind_user_aggregate(const syntax::Expr& call, const ArgumentBinder& bind_argument, const ExpressionContext& context);

}  // namespace weir::sql
