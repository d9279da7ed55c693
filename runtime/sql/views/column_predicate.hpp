// Recognises the bound conditions that a view's tasks can test. Pushed filters and direct plans are both made of them.
#pragma once

#include <optional>

#include <weir/rows/expression.hpp>
#include <weir/rows/view_requests.hpp>

namespace weir::sql {

struct ColumnPredicate {
  std::uint32_t column = 0;  // not of a nested type
  rows::ColumnTest::Kind kind = rows::ColumnTest::Kind::In;
  rows::Expressions values = {};  // the other operands, which the caller must check; for LIKE, the pattern and possibly an escape
};

/// Returns a predicate that passes exactly the rows for which the condition is TRUE, or nullopt, also for AND and OR. The row has `width`
/// columns; any further ones are parameters.
std::optional<ColumnPredicate> column_predicate_of(const rows::Expression& condition, std::size_t width);

}  // namespace weir::sql
