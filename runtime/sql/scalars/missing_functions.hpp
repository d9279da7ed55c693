// Decides from its name alone whether Weir has a function, so that all calls of a statement can be checked without binding it.
#pragma once

#include <weir/sql/expression_binder.hpp>

namespace weir::sql {

/// Throws SqlError unless the call names a function that is allowed in some clause. A function in Java or Python is loaded.
void require_function(const syntax::Expr& call, const ExpressionContext& context);

/// Whether a call names an operator or a built-in scalar function.
bool is_scalar_function(const syntax::Expr& call);
bool is_aggregate_or_window_function(std::string_view name);
/// Whether a name in upper case is that of a built-in function which an expression may call.
bool is_built_in_function(const std::string& name);

}  // namespace weir::sql
