// The values and types of literals. Throws SqlError for one that is malformed or out of range.
#pragma once

#include <optional>

#include <weir/rows/expression.hpp>
#include <weir/sql/syntax.hpp>

namespace weir::sql {

/// Empty for what is no literal. A keyword is a text. A TIMESTAMP_LTZ is written in UTC.
std::optional<rows::Expression> bind_literal(const syntax::Expr& literal, const rows::Session& session);

}  // namespace weir::sql
