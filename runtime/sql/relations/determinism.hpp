// Decides whether a job's final rows are a function of its input, for the last line of EXPLAIN. Each relation names its own dependencies in
// describe(). The answer is conservative: the planner knows neither how many splits a table has nor whether sort keys are unique.
#pragma once

#include <string>

#include <weir/rows/aggregate_call.hpp>
#include <weir/sql/relation.hpp>

namespace weir::sql {

/// "deterministic: ...", or "not deterministic: depends on TTL (1 h); arrival order (LAST_VALUE(t.price))".
std::string determinism_of(const Relations& sinks);

/// Adds a dependency for each call of a non-deterministic function, such as NOW() or RAND().
void describe_varying_calls(const Expression& expression, Description& description);

/// Whether the result of an aggregate can depend on the order of its rows. Floating-point addition is not associative.
bool depends_on_order(const rows::AggregateCall& call);

}  // namespace weir::sql
