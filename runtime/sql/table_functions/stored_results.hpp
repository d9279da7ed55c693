// A retraction must equal the row that it retracts, but a non-deterministic function may compute other values for it. So the results of
// such a function over updating input are stored, as those of a non-deterministic Calc are.
#pragma once

#include <weir/sql/relation.hpp>

namespace weir::sql {

/// `computed` has one row for each row of its first input, and begins with that input's columns.
RelationPtr with_stored_results(const RelationPtr& computed, std::string function_name);

}  // namespace weir::sql
