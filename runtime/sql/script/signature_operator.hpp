// State is restored by its name, which an edited filter does not change. But a sum that continues under a different filter, or an aggregate
// that starts midway, is the result of neither query. Each stateful operator therefore declares and stores its signature
// (state_signature.hpp) as settings, which are compared when a job is restored or upgraded (dataflow/premises.hpp).
#pragma once

#include <weir/sql/graph_builder.hpp>
#include <weir/sql/state_signature.hpp>

namespace weir::sql {

struct SignedJob {
  StateNames names;
  std::string plan_record;                         // see dataflow/plan_record.hpp
  std::map<std::string, std::string> raw_layouts;  // see UserFunctions::raw_layouts()
};

/// Finishes the builder's graph, renames the states as the script requests, and makes each stateful operator declare its signature. Throws
/// SqlError at `location` if two states get the same name.
JobGraph finish_with_signatures(GraphBuilder builder, const SignedJob& job, const Location& location);

}  // namespace weir::sql
