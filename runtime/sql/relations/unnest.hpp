// UNNEST: emits each row once for each element of one of its collection columns.
#pragma once

#include <weir/sql/relation.hpp>

namespace weir::sql {

struct UnnestClause {
  std::uint32_t list = 0;                    // a column that is an ARRAY, a MAP or a MULTISET
  bool ordinal = false;                      // WITH ORDINALITY
  bool keeps_empty = false;                  // LEFT JOIN
  std::optional<Expression> condition = {};  // the ON condition, over the result's columns
};

/// The result has the input's columns, then rows::element_fields(), then the ordinal.
RelationPtr unnested(const RelationPtr& input, const UnnestClause& clause, const Location& location);

}  // namespace weir::sql
