#include <algorithm>

#include <weir/sql/join_plan.hpp>

namespace weir::sql {
namespace {

Attribute joined_column(const JoinClause& clause, const JoinPlan& plan, std::uint32_t side, const Attribute& column) {
  const bool padded = rows::preserves(clause.type, 1 - side);
  Attribute joined = column.without_time();
  switch (plan.way) {
    case JoinPlan::Way::Regular: break;
    case JoinPlan::Way::Interval: joined.time = column.time; break;
    case JoinPlan::Way::Window:
      if (!padded) joined.window = column.window;
      if (column.window || column.time == TimeKind::Processing) joined.time = column.time;
      break;
    case JoinPlan::Way::Temporal:
      if (side == kLeftSide) joined.time = column.time;
      break;
    case JoinPlan::Way::Lookup:
      if (side == kLeftSide) joined = column;
      break;
  }
  return padded ? joined.or_null() : joined;
}

std::vector<ColumnList> joined_unique_keys(const JoinClause& clause, const JoinPlan& plan) {
  const Facts& left = clause.side(kLeftSide).facts();
  const Facts& right = clause.side(kRightSide).facts();
  const bool one_version = plan.way == JoinPlan::Way::Temporal;
  if (!rows::makes_pairs(clause.type) || clause.single_partner || one_version) return left.unique_keys;

  // A row appears at most once in the result if the join key is unique on the other side. This fails if the other side is preserved, since
  // its NULL-padded rows are all equal on this side.
  std::vector<ColumnList> keys;
  const bool left_once = right.is_unique(plan.key_columns(kRightSide)) && !rows::preserves(clause.type, kRightSide);
  const bool right_once = left.is_unique(plan.key_columns(kLeftSide)) && !rows::preserves(clause.type, kLeftSide);
  if (left_once) keys = left.unique_keys;
  if (plan.way == JoinPlan::Way::Lookup) return keys;  // the table may change
  const auto has_value = [](const Facts& facts, const ColumnList& key) {
    return std::ranges::any_of(key, [&](std::uint32_t column) { return !facts.columns[column].type.nullable; });
  };
  for (const ColumnList& of_right : right.unique_keys) {
    ColumnList shifted = of_right;
    for (std::uint32_t& column : shifted) column += clause.first_column(kRightSide);
    if (right_once) keys.push_back(shifted);
    for (ColumnList both : left.unique_keys) {
      if (clause.type == JoinType::Full && !has_value(left, both) && !has_value(right, of_right)) continue;
      both.insert(both.end(), shifted.begin(), shifted.end());
      keys.push_back(std::move(both));
    }
  }
  return keys;
}

/// Returns true if the retraction and the new row of each unique key of `side` reach the same task, in order.
bool keeps_order_of_keys(const JoinClause& clause, const JoinPlan& plan, std::uint32_t side) {
  const Facts& facts = clause.side(side).facts();
  if (facts.appends()) return true;
  if (plan.way == JoinPlan::Way::Lookup) return facts.keys_in_order && facts.unique_keys.size() <= 1;
  const ColumnList dealt_by = as_set(plan.key_columns(side));
  const auto all_columns = std::ranges::all_of(plan.keys, [&](const JoinKey& key) { return key.values[side].is_column(); });
  return facts.keys_in_order && all_columns &&
         std::ranges::all_of(facts.unique_keys, [&](const ColumnList& unique) { return std::ranges::includes(unique, dealt_by); });
}

std::string why_join_changes(const JoinClause& clause, const JoinPlan& plan) {
  const Facts& left = clause.side(kLeftSide).facts();
  const Facts& right = clause.side(kRightSide).facts();
  if (!left.appends()) return left.why_changes;
  if (plan.way != JoinPlan::Way::Regular) return {};
  if (!right.appends()) return right.why_changes;
  switch (clause.type) {
    case JoinType::Inner:
    case JoinType::Semi: return {};
    case JoinType::Anti: return "NOT EXISTS or NOT IN, " + clause.place.where();
    case JoinType::Mark: return "a subquery, " + clause.place.where();
    default: return "an outer join, " + clause.place.where();
  }
}

}  // namespace

Facts join_facts(const JoinClause& clause, const JoinPlan& plan) {
  const Facts& left = clause.side(kLeftSide).facts();
  const Facts& right = clause.side(kRightSide).facts();
  Facts facts;
  for (const Attribute& column : left.columns) facts.columns.push_back(joined_column(clause, plan, kLeftSide, column));
  if (rows::makes_pairs(clause.type)) {
    for (const Attribute& column : right.columns) facts.columns.push_back(joined_column(clause, plan, kRightSide, column));
  } else if (clause.type == JoinType::Mark) {
    facts.columns.push_back(
        {"found", rows::DataType::of(rows::TypeId::Boolean).not_null(), "EXISTS(" + clause.text_of(clause.condition) + ")"});
  }
  const bool follows_left = plan.way == JoinPlan::Way::Temporal || plan.way == JoinPlan::Way::Lookup;
  facts.why_changes = why_join_changes(clause, plan);
  facts.changes = left.appends() && facts.why_changes.empty() ? Changes::Appends : Changes::Retracts;
  facts.unique_keys = joined_unique_keys(clause, plan);
  const bool right_is_seen = rows::makes_pairs(clause.type) && !follows_left;
  facts.keys_in_order = keeps_order_of_keys(clause, plan, kLeftSide) && (!right_is_seen || keeps_order_of_keys(clause, plan, kRightSide));
  facts.bounded = left.bounded && (follows_left || right.bounded);
  facts.punctual = plan.way == JoinPlan::Way::Lookup && left.punctual;
  return facts;
}

}  // namespace weir::sql
