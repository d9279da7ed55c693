// A join in words, for EXPLAIN and for the names of its state.
#pragma once

#include <string>

#include <weir/sql/join_plan.hpp>

namespace weir::sql {

Description describe_join(const JoinClause& clause, const JoinPlan& plan);

/// All that its state cannot outlive: "left join sales.customer = customers.id".
std::string name_of_join(const JoinClause& clause, const JoinPlan& plan);

/// "until 2 min after it came"; empty for ever.
std::string text_of_life(const std::optional<Duration>& time_to_live);
/// As name_of_join() has it.
std::string text_of_join_key(const JoinClause& clause, const JoinKey& key);

}  // namespace weir::sql
