// The values and types of literals. Throws SqlError for one that is malformed or out of range.
#pragma once

#include <optional>

#include <weir/rows/expression.hpp>
#include <weir/sql/syntax.hpp>

namespace weir::sql {

/// Returns nullopt if the expression is not a literal. A keyword argument becomes a string. A TIMESTAMP_LTZ literal is read as UTC.
std::optional<rows::Expression> bind_literal(const syntax::Expr& literal, const rows::Session& session);

}  // namespace weir::sql
