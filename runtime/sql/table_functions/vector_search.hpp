// Finds the rows of an external table that are most similar to a vector:
//
//   FROM s, LATERAL TABLE(VECTOR_SEARCH(TABLE t, DESCRIPTOR(embedding), s.vector, top_k [, CONFIG => MAP[...]]))
#pragma once

#include <weir/sql/query_binder.hpp>

namespace weir::sql {

bool is_vector_search(const syntax::From& from);

/// Joins the call with `left`. `join` is null if the call stands alone. Throws SqlError.
Block bind_vector_search(QueryBinder& binder, const syntax::From& from, Block left, const syntax::From* join);

}  // namespace weir::sql
