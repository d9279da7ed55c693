#include <weir/sql/join_text.hpp>

#include <set>
#include <utility>

#include <weir/rows/calls.hpp>
#include <weir/sql/determinism.hpp>
#include <weir/sql/index_relation.hpp>
#include <weir/sql/join_operators.hpp>
#include <weir/sql/window_extreme.hpp>
#include <weir/sql/windowing.hpp>

namespace weir::sql {
namespace {

std::string text_of_time(const Relation& side, std::uint32_t column, std::int64_t offset_ms) {
  const std::string& time = side.columns()[column].origin;
  return offset_ms == 0 ? time : time + (offset_ms > 0 ? " + " + duration_text(offset_ms) : " - " + duration_text(-offset_ms));
}

std::string verb_of_join(const JoinClause& clause, const JoinPlan& plan) {
  constexpr std::array kTypes{"", "left ", "right ", "full ", "semi ", "anti ", "mark "};
  constexpr std::array kStrategies{"", "interval ", "window ", "temporal ", "lookup "};
  const char* const strategy = plan.is_hash_join ? "hash " : kStrategies[static_cast<std::size_t>(plan.strategy)];
  return std::string(kTypes[static_cast<std::size_t>(clause.type)]) + strategy + "join";
}

StateNote note_on_side(const JoinClause& clause, const JoinPlan& plan, std::uint32_t side) {
  const Relation& relation = clause.side(side);
  const bool each_once = side == kRightSide && !rows::makes_pairs(clause.type);
  std::string kept = side == kLeftSide ? "each left row" : each_once ? "each distinct right row" : "each right row";
  if (const auto filter = extreme_filter_of(clause, plan, side)) {
    const bool greatest = filter->extreme == rows::ExtremeFilterSpec::Extreme::Greatest;
    kept += std::string(greatest ? " with the greatest " : " with the least ") + relation.columns()[filter->value].origin +
            " of its window so far";
  } else if (plan.retention[side].other_key_is_unique) {
    kept += " that arrives before its match";
  }
  const std::string until = "until the watermark reaches ";
  if (plan.strategy == JoinPlan::Strategy::Interval) {
    const bool by_clock = relation.columns()[plan.times[side]].time == TimeKind::Processing;
    const std::int64_t wait_ms = side == kLeftSide ? plan.upper_ms : -plan.lower_ms;
    return {kept, by_clock ? text_of_ttl(Duration(std::max<std::int64_t>(wait_ms, 0)))
                           : "until the watermark passes " + text_of_time(relation, plan.times[side], wait_ms)};
  }
  if (plan.strategy != JoinPlan::Strategy::Regular) return {kept, until + text_of_time(relation, plan.times[side], 0)};
  const rows::Retention& retention = plan.retention[side];
  return {kept, retention.until ? until + text_of_time(relation, retention.until->column, retention.until->offset_ms)
                                : text_of_ttl(retention.time_to_live)};
}

}  // namespace

std::string text_of_ttl(const std::optional<Duration>& time_to_live) {
  return time_to_live ? "until " + duration_text(time_to_live->count()) + " after it arrived" : "";
}

Description describe_join(const JoinClause& clause, const JoinPlan& plan) {
  Description description{verb_of_join(clause, plan)};
  if (plan.strategy == JoinPlan::Strategy::Lookup)
    description.text += " in " + scan_of_table(clause.side(kRightSide))->table().table.connected.spec().name;
  if (plan.strategy == JoinPlan::Strategy::Temporal)
    description.text += " as of " + clause.side(kLeftSide).columns()[plan.times[kLeftSide]].origin;
  description.text += clause.condition.is_true() ? " (cross join)" : " on " + clause.text_of(clause.condition);
  if (plan.strategy == JoinPlan::Strategy::Lookup) {
    if (!asks_server(clause)) description.states.push_back({"the whole table", "which is read once"});
    else description.depends_on(Dependency::Kind::ProcessingTime, "a lookup join with an external system");
    return description;
  }
  describe_varying_calls(clause.condition, description);
  if (plan.is_hash_join) {
    description.states.push_back({clause.build_side == kLeftSide ? "each left row" : "each right row", "until the input ends"});
    return description;
  }
  if (plan.strategy == JoinPlan::Strategy::Regular) {
    for (const rows::Retention& retention : plan.retention) description.expires_after(retention.time_to_live);
  } else if (plan.strategy == JoinPlan::Strategy::Temporal) {
    description.expires_after(clause.time_to_live[kRightSide]);
  } else if (clause.side(kLeftSide).columns()[plan.times[kLeftSide]].time == TimeKind::Processing) {
    description.depends_on(Dependency::Kind::ProcessingTime, "an interval join");
  }
  for (const std::uint32_t side : {kLeftSide, kRightSide}) {
    if (shared_index_of(clause, side) == nullptr) description.states.push_back(note_on_side(clause, plan, side));
  }
  if (plan.strategy == JoinPlan::Strategy::Temporal) {
    const std::string key = clause.side(kRightSide).text_of(plan.key_columns(kRightSide));
    description.states.push_back({"a version per " + key, text_of_ttl(clause.time_to_live[kRightSide])});
    if (remembers_versions(clause))
      description.states.push_back({"each left row with its version", text_of_ttl(clause.time_to_live[kRightSide])});
  }
  return description;
}

std::string text_of_join_key(const JoinClause& clause, const JoinKey& key) {
  return clause.side(kLeftSide).text_of(key.values[kLeftSide]) + (key.null_matches ? " is " : " = ") +
         clause.side(kRightSide).text_of(key.values[kRightSide]);
}

std::string sorted_join_keys(const JoinClause& clause, const JoinPlan& plan) {
  std::set<std::string> texts;
  for (const JoinKey& key : plan.keys) texts.insert(text_of_join_key(clause, key));
  return weir::joined({texts.begin(), texts.end()}, ", ");
}

std::string name_of_join(const JoinClause& clause, const JoinPlan& plan) {
  std::string name = verb_of_join(clause, plan);
  const char* separator = " ";
  for (const JoinKey& key : plan.keys) name += std::exchange(separator, ", ") + text_of_join_key(clause, key);
  if (plan.strategy == JoinPlan::Strategy::Lookup) return name;
  if (plan.strategy != JoinPlan::Strategy::Regular) {
    name += " by " + clause.side(kLeftSide).text_of(ColumnList{plan.times[kLeftSide]}) + ", " +
            clause.side(kRightSide).text_of(ColumnList{plan.times[kRightSide]});
  }
  // Stored match counts are valid only for the same condition.
  const bool counts = clause.type != JoinType::Inner && plan.strategy != JoinPlan::Strategy::Temporal;
  return counts && !plan.rest.empty() ? name + " where " + clause.text_of(rows::all_of(plan.rest)) : name;
}

}  // namespace weir::sql
