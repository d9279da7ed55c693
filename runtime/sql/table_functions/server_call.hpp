// The relation for a table function that an external system evaluates: each input row, joined with the rows that the system returns for one
// of its values. It runs as a lookup join, and so has that operator's ordering and recovery (server_lookup.hpp).
#pragma once

#include <weir/rows/join_spec.hpp>
#include <weir/sql/function_call.hpp>
#include <weir/sql/scan.hpp>
#include <weir/sql/server_lookup.hpp>

namespace weir::sql {

/// A value type.
struct ServerCall {
  std::string name;  // shown in EXPLAIN, and the name of its state
  OpenTable table;
  rows::LookupPlan lookup;  // only those of its columns are requested that the query uses
  std::uint32_t argument;   // the input column that is the key
  Expressions results;      // over the lookup's columns
  std::vector<std::string> names;
  rows::JoinType join = rows::JoinType::Inner;
  LookupLimits limits = {};
};

/// The result has the input's columns, and then the call's results.
RelationPtr call_server(const RelationPtr& input, ServerCall call, const Location& location);

/// Returns the entries of the argument CONFIG, whose keys must be those that Flink defines.
std::map<std::string, std::string> runtime_config_of(const FunctionCall& call);

}  // namespace weir::sql
