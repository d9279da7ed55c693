// Formats a join for EXPLAIN and for the name of its state.
#pragma once

#include <string>

#include <weir/sql/join_plan.hpp>

namespace weir::sql {

Description describe_join(const JoinClause& clause, const JoinPlan& plan);

/// Returns the state name, such as "left join sales.customer = customers.id". It includes everything whose change invalidates the state,
/// and its wording must not change.
std::string name_of_join(const JoinClause& clause, const JoinPlan& plan);

/// Returns a text such as "until 2 min after it arrived", or an empty one if there is no TTL.
std::string text_of_ttl(const std::optional<Duration>& time_to_live);
/// Formats one key as it appears in name_of_join().
std::string text_of_join_key(const JoinClause& clause, const JoinKey& key);
/// Formats all keys in an order that does not depend on how they are written.
std::string sorted_join_keys(const JoinClause& clause, const JoinPlan& plan);

}  // namespace weir::sql
