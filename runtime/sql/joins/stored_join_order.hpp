// A join hashes and stores its keys in the order of its equalities, and downstream operators may rely on that partitioning. Stored state
// can therefore be used only with the order that it was written in. If an edit has only reordered the condition, the join adopts the order
// and the name of the stored state.
#pragma once

#include <string>

#include <weir/sql/graph_builder.hpp>
#include <weir/sql/join_plan.hpp>

namespace weir::sql {

struct NamedJoinPlan {
  JoinPlan plan;
  std::string name;  // the name of its state
};

/// Returns the plan unchanged, unless the builder knows stored state whose name differs only in the order of the conditions.
NamedJoinPlan in_stored_order(const GraphBuilder& builder, const JoinClause& clause, const JoinPlan& plan);

}  // namespace weir::sql
