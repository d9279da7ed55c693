#include <algorithm>

#include <weir/sql/join_plan.hpp>

namespace weir::sql {
namespace {

Attribute joined_column(const JoinClause& clause, const JoinPlan& plan, std::uint32_t side, const Attribute& column) {
  const bool padded = rows::preserves(clause.type, 1 - side);
  Attribute joined = column.without_time();
  switch (plan.strategy) {
    case JoinPlan::Strategy::Regular: break;
    case JoinPlan::Strategy::Interval: joined.time = column.time; break;
    case JoinPlan::Strategy::Window:
      if (!padded) joined.window = column.window;
      if (column.window || column.time == TimeKind::Processing) joined.time = column.time;
      break;
    case JoinPlan::Strategy::Temporal:
      if (side == kLeftSide) joined.time = column.time;
      break;
    case JoinPlan::Strategy::Lookup:
      if (side == kLeftSide) joined = column;
      break;
  }
  return padded ? joined.or_null() : joined;
}

std::vector<ColumnList> joined_unique_keys(const JoinClause& clause, const JoinPlan& plan) {
  const Properties& left = clause.side(kLeftSide).properties();
  const Properties& right = clause.side(kRightSide).properties();
  const bool one_version = plan.strategy == JoinPlan::Strategy::Temporal;
  if (!rows::makes_pairs(clause.type) || clause.single_match || one_version) return left.unique_keys;

  // A row appears at most once in the result if the join key is unique on the other side. This fails if the other side is preserved, since
  // its NULL-padded rows are all equal on this side.
  std::vector<ColumnList> keys;
  const bool left_once = right.is_unique(plan.key_columns(kRightSide)) && !rows::preserves(clause.type, kRightSide);
  const bool right_once = left.is_unique(plan.key_columns(kLeftSide)) && !rows::preserves(clause.type, kLeftSide);
  if (left_once) keys = left.unique_keys;
  if (plan.strategy == JoinPlan::Strategy::Lookup) return keys;  // the table may change
  const auto has_value = [](const Properties& properties, const ColumnList& key) {
    return std::ranges::any_of(key, [&](std::uint32_t column) { return !properties.columns[column].type.nullable; });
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
  const Properties& properties = clause.side(side).properties();
  if (properties.append_only()) return true;
  if (plan.strategy == JoinPlan::Strategy::Lookup) return properties.keys_in_order && properties.unique_keys.size() <= 1;
  const ColumnList partitioned_by = as_set(plan.key_columns(side));
  const auto all_columns = std::ranges::all_of(plan.keys, [&](const JoinKey& key) { return key.values[side].is_column(); });
  return properties.keys_in_order && all_columns && std::ranges::all_of(properties.unique_keys, [&](const ColumnList& unique) {
           return std::ranges::includes(unique, partitioned_by);
         });
}

std::string update_cause_of_join(const JoinClause& clause, const JoinPlan& plan) {
  const Properties& left = clause.side(kLeftSide).properties();
  const Properties& right = clause.side(kRightSide).properties();
  if (!left.append_only()) return left.update_cause;
  if (plan.strategy != JoinPlan::Strategy::Regular || plan.is_hash_join) return {};
  if (!right.append_only()) return right.update_cause;
  switch (clause.type) {
    case JoinType::Inner:
    case JoinType::Semi: return {};
    case JoinType::Anti: return "NOT EXISTS or NOT IN, " + clause.location.where();
    case JoinType::Mark: return "a subquery, " + clause.location.where();
    default: return "an outer join, " + clause.location.where();
  }
}

}  // namespace

Properties join_properties(const JoinClause& clause, const JoinPlan& plan) {
  const Properties& left = clause.side(kLeftSide).properties();
  const Properties& right = clause.side(kRightSide).properties();
  Properties properties;
  for (const Attribute& column : left.columns) properties.columns.push_back(joined_column(clause, plan, kLeftSide, column));
  if (rows::makes_pairs(clause.type)) {
    for (const Attribute& column : right.columns) properties.columns.push_back(joined_column(clause, plan, kRightSide, column));
  } else if (clause.type == JoinType::Mark) {
    properties.columns.push_back(
        {"found", rows::DataType::of(rows::TypeId::Boolean).not_null(), "EXISTS(" + clause.text_of(clause.condition) + ")"});
  }
  const bool follows_left = plan.strategy == JoinPlan::Strategy::Temporal || plan.strategy == JoinPlan::Strategy::Lookup;
  properties.update_cause = update_cause_of_join(clause, plan);
  properties.changes = left.append_only() && properties.update_cause.empty() ? Changes::Appends : Changes::Retracts;
  properties.unique_keys = joined_unique_keys(clause, plan);
  const bool right_is_seen = rows::makes_pairs(clause.type) && !follows_left;
  properties.keys_in_order =
      keeps_order_of_keys(clause, plan, kLeftSide) && (!right_is_seen || keeps_order_of_keys(clause, plan, kRightSide));
  properties.bounded = left.bounded && (follows_left || right.bounded);
  properties.never_late = plan.strategy == JoinPlan::Strategy::Lookup && left.never_late;
  return properties;
}

}  // namespace weir::sql
