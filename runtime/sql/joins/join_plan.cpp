#include <weir/sql/join_plan.hpp>

#include <algorithm>

#include <weir/rows/calls.hpp>
#include <weir/sql/optimiser.hpp>
#include <weir/sql/ranked_rows.hpp>
#include <weir/sql/scan.hpp>

namespace weir::sql {
namespace {

using Strategy = JoinPlan::Strategy;

/// Returns the equality of a conjunct of the form `a = b OR (a IS NULL AND b IS NULL)`, or null.
const Expression* equality_or_both_null(const Expression& conjunct) {
  if (!conjunct.is_call("OR") || conjunct.arguments().size() != 2) return nullptr;
  const std::size_t arm = conjunct.argument(0).is_call("=") ? 0 : 1;
  const Expression& equality = conjunct.argument(arm);
  if (!equality.is_call("=")) return nullptr;
  const Expression a = rows::is_null(without_widening(equality.argument(0)));
  const Expression b = rows::is_null(without_widening(equality.argument(1)));
  const Expressions nulls = rows::conjuncts_of(conjunct.argument(1 - arm));
  return nulls == Expressions{a, b} || nulls == Expressions{b, a} ? &equality : nullptr;
}

std::optional<JoinKey> join_key_of(const JoinClause& clause, const Expression& conjunct) {
  const Expression* const equality = key_equality_of(conjunct);
  if (equality == nullptr || !equality->is_deterministic()) return std::nullopt;
  const Expression& a = equality->argument(0);
  const Expression& b = equality->argument(1);
  const auto side_of_a = clause.side_of(a);
  const auto side_of_b = clause.side_of(b);
  if (!a.has_columns() || !b.has_columns() || !side_of_a || !side_of_b || side_of_a == side_of_b) return std::nullopt;
  JoinKey key{.values = {}, .null_matches = equality != &conjunct};
  key.values[*side_of_a] = clause.within(*side_of_a, without_widening(a));
  key.values[*side_of_b] = clause.within(*side_of_b, without_widening(b));
  return key;
}

/// If both values of a key are the same bound of event-time windows, returns which bound.
std::optional<WindowBound::Which> window_bound_of(const JoinClause& clause, const JoinKey& key) {
  if (!key.values[0].is_column() || !key.values[1].is_column()) return std::nullopt;
  const std::optional<WindowBound>& left = clause.side(kLeftSide).columns()[key.values[0].index()].window;
  const std::optional<WindowBound>& right = clause.side(kRightSide).columns()[key.values[1].index()].window;
  if (!left || !right || left->which != right->which || left->shape.local != right->shape.local) return std::nullopt;
  return left->shape.time == TimeKind::Event && right->shape.time == TimeKind::Event ? std::optional(left->which) : std::nullopt;
}

bool plan_window_join(const JoinClause& clause, JoinPlan& plan) {
  const auto key_of = [&](WindowBound::Which which) {
    return std::ranges::find_if(plan.keys, [&](const JoinKey& key) { return window_bound_of(clause, key) == which; });
  };
  const auto end = key_of(WindowBound::Which::End);
  if (end == plan.keys.end() || key_of(WindowBound::Which::Start) == plan.keys.end()) return false;
  plan.strategy = Strategy::Window;
  plan.times = {end->values[0].index(), end->values[1].index()};
  for (JoinKey& key : plan.keys) key.is_window_bound = window_bound_of(clause, key).has_value();
  return true;
}

/// A timestamp column plus a constant offset.
struct ShiftedTime {
  std::uint32_t column = 0;
  std::int64_t ms = 0;
};

std::optional<ShiftedTime> shifted_time_of(const Expression& value) {
  constexpr std::int64_t kFarthestMs = std::int64_t{1} << 50;  // 35,000 years; sums of such distances do not overflow
  if (!value.type().is_timestamp()) return std::nullopt;
  if (value.is_column()) return ShiftedTime{value.index()};
  if (!value.is_call("+") && !value.is_call("-")) return std::nullopt;
  const Expression& distance = value.argument(1);
  if (!distance.is_constant() || distance.is_null() || distance.type().id != rows::TypeId::IntervalMillis) return std::nullopt;
  const auto ms = static_cast<std::int64_t>(distance.value().integer());
  const std::optional<ShiftedTime> time = shifted_time_of(value.argument(0));
  if (!time || ms > kFarthestMs || ms < -kFarthestMs) return std::nullopt;
  return ShiftedTime{time->column, value.is_call("+") ? time->ms + ms : time->ms - ms};
}

std::optional<TimeDistance> time_distance_of(const JoinClause& clause, const Expression& conjunct) {
  const bool less = conjunct.is_call("<") || conjunct.is_call("<=");
  const bool greater = conjunct.is_call(">") || conjunct.is_call(">=");
  if (!less && !greater && !conjunct.is_call("=")) return std::nullopt;
  const std::optional<ShiftedTime> a = shifted_time_of(conjunct.argument(0));
  const std::optional<ShiftedTime> b = shifted_time_of(conjunct.argument(1));
  const std::uint32_t first_right = clause.first_column(kRightSide);
  if (!a || !b || (a->column < first_right) == (b->column < first_right)) return std::nullopt;
  if (conjunct.argument(0).type().storage() != rows::Storage::Int64) return std::nullopt;
  const bool right_first = a->column >= first_right;
  const ShiftedTime& left = right_first ? *b : *a;
  const ShiftedTime& right = right_first ? *a : *b;
  const std::int64_t strict = conjunct.is_call("<") || conjunct.is_call(">") ? 1 : 0;
  TimeDistance distance{{left.column, right.column - first_right}};
  if (right_first ? !less : !greater) distance.lower_ms = left.ms - right.ms + strict;
  if (right_first ? !greater : !less) distance.upper_ms = left.ms - right.ms - strict;
  return distance;
}

/// Plans an interval join if the condition bounds the distance between time attributes of both sides, and removes those bounds from
/// `conjuncts`.
bool plan_interval_join(const JoinClause& clause, Expressions& conjuncts, JoinPlan& plan) {
  const std::vector<TimeDistance> pairs = bounded_distances(clause);
  const auto bounded = std::ranges::find_if(pairs, [&](const TimeDistance& pair) {
    const TimeKind kind = clause.side(kLeftSide).columns()[pair.columns[0]].time;
    return kind != TimeKind::None && kind == clause.side(kRightSide).columns()[pair.columns[1]].time;
  });
  if (bounded == pairs.end()) return false;
  plan = {.strategy = Strategy::Interval, .times = bounded->columns, .lower_ms = *bounded->lower_ms, .upper_ms = *bounded->upper_ms};
  std::erase_if(conjuncts, [&](const Expression& conjunct) {
    const std::optional<TimeDistance> distance = time_distance_of(clause, conjunct);
    return distance && distance->columns == plan.times;
  });
  return true;
}

void plan_keys(const JoinClause& clause, const Expressions& conjuncts, JoinPlan& plan) {
  for (const Expression& conjunct : conjuncts) {
    if (std::optional<JoinKey> key = join_key_of(clause, conjunct)) plan.keys.push_back(std::move(*key));
    else plan.rest.push_back(conjunct);
  }
}

/// Returns true if a source below has an idle timeout. The watermark does not wait for an idle input, so its next rows may be late.
bool may_be_idle(const RelationPtr& relation) {
  return std::ranges::any_of(inputs_first({relation}), [](const RelationPtr& below) {
    const auto* scan = dynamic_cast<const Scan*>(below.get());
    return scan != nullptr && scan->table().reading.idle_timeout;
  });
}

/// Derives when a row of `side` can leave the state of a regular join. That is possible if the condition bounds the time of its matches by
/// one of its own columns, and the other side has no late rows.
std::optional<rows::Retention::Until> until_of(const JoinClause& clause, std::uint32_t side) {
  const Properties& other = clause.side(1 - side).properties();
  if (!other.never_late) return std::nullopt;
  for (const Expression& conjunct : rows::conjuncts_of(clause.condition)) {
    const std::optional<TimeDistance> distance = time_distance_of(clause, conjunct);
    if (!distance) continue;
    const std::optional<std::int64_t>& ahead = other.columns[distance->columns[1 - side]].after_watermark_ms;
    const std::optional<std::int64_t>& bound = side == kLeftSide ? distance->upper_ms : distance->lower_ms;
    if (!ahead || !bound) continue;
    if (may_be_idle(clause.sides[1 - side])) break;
    return rows::Retention::Until{distance->columns[side], (side == kLeftSide ? *bound : -*bound) - *ahead};
  }
  return std::nullopt;
}

bool has_unique_key(const JoinClause& clause, const JoinPlan& plan, std::uint32_t side) {
  return clause.side(side).properties().is_unique(plan.key_columns(side)) || std::ranges::any_of(plan.keys, [&](const JoinKey& key) {
           return !key.null_matches && key.values[side].is_column() && is_unique_but_for_null(clause.side(side), key.values[side].index());
         });
}

}  // namespace

Expression without_widening(const Expression& value) {
  if (!value.is_call("CAST")) return value;
  const rows::DataType& from = value.argument(0).type();
  return from.is_integer() && value.type().is_integer() && from.id <= value.type().id ? without_widening(value.argument(0)) : value;
}

const Expression* key_equality_of(const Expression& conjunct) {
  const bool not_distinct = conjunct.is_call("NOT") && conjunct.argument(0).is_call("IS DISTINCT FROM");
  return conjunct.is_call("=") ? &conjunct : not_distinct ? &conjunct.argument(0) : equality_or_both_null(conjunct);
}

std::optional<std::uint32_t> JoinClause::side_of(const Expression& expression) const {
  const ColumnList columns = rows::columns_of(expression);
  if (columns.empty() || columns.back() < first_column(kRightSide)) return kLeftSide;
  return columns.front() >= first_column(kRightSide) && columns.back() < width() ? std::optional(kRightSide) : std::nullopt;
}

Expression JoinClause::within(std::uint32_t number, const Expression& expression) const {
  return rows::shift_columns(expression, -std::int64_t{first_column(number)});
}

std::string JoinClause::text_of(const Expression& expression) const {
  std::vector<std::string> origins;
  for (const RelationPtr& relation : sides) {
    for (const Attribute& column : relation->columns()) origins.push_back(column.origin);
  }
  return rows::to_text(expression, origins);
}

bool JoinPlan::keeps_all_rows() const {
  return std::ranges::none_of(retention,
                              [](const rows::Retention& side) { return side.time_to_live || side.until || side.other_key_is_unique; });
}

ColumnList JoinPlan::key_columns(std::uint32_t side) const {
  ColumnList columns;
  for (const JoinKey& key : keys) {
    if (key.values[side].is_column()) columns.push_back(key.values[side].index());
  }
  return columns;
}

std::vector<TimeDistance> bounded_distances(const JoinClause& clause) {
  std::vector<TimeDistance> pairs;
  for (const Expression& conjunct : rows::conjuncts_of(clause.condition)) {
    const std::optional<TimeDistance> distance = time_distance_of(clause, conjunct);
    if (!distance) continue;
    auto pair = std::ranges::find(pairs, distance->columns, &TimeDistance::columns);
    if (pair == pairs.end()) pair = pairs.insert(pair, *distance);
    pair->lower_ms = std::max(pair->lower_ms, distance->lower_ms);
    if (distance->upper_ms) pair->upper_ms = std::min(pair->upper_ms.value_or(*distance->upper_ms), *distance->upper_ms);
  }
  std::erase_if(pairs, [](const TimeDistance& pair) { return !pair.lower_ms || !pair.upper_ms; });
  return pairs;
}

bool remembers_versions(const JoinClause& clause) {
  const auto retracts = [](const RelationPtr& below) {
    return dynamic_cast<const RankedRows*>(below.get()) != nullptr && !below->properties().append_only();
  };
  return !clause.side(kLeftSide).properties().append_only() && std::ranges::any_of(inputs_first({clause.sides[kLeftSide]}), retracts);
}

bool tests_pairs_again(const JoinClause& clause, const JoinPlan& plan) {
  return !clause.side(kLeftSide).properties().append_only() ||
         (plan.strategy == Strategy::Regular && !clause.side(kRightSide).properties().append_only());
}

JoinPlan plan_join(const JoinClause& clause) {
  Expressions conjuncts = rows::conjuncts_of(clause.condition);
  JoinPlan plan;
  plan_keys(clause, conjuncts, plan);
  if (clause.reading != JoinClause::Reading::Stream) {
    plan.strategy = clause.reading == JoinClause::Reading::Lookup ? Strategy::Lookup : Strategy::Temporal;
    plan.times = clause.times;
    return plan;
  }
  const bool both_append_only = clause.side(kLeftSide).properties().append_only() && clause.side(kRightSide).properties().append_only();
  if (both_append_only && !clause.single_match && !clause.always_regular) {
    if (plan_window_join(clause, plan)) return plan;
    if (rows::makes_pairs(clause.type) && plan_interval_join(clause, conjuncts, plan)) {
      plan_keys(clause, conjuncts, plan);
      return plan;
    }
  }
  plan.is_hash_join = clause.hashed && both_append_only;
  if (plan.is_hash_join) return plan;
  for (const std::uint32_t side : {kLeftSide, kRightSide}) {
    rows::Retention& retention = plan.retention[side];
    if (!clause.batch) retention.time_to_live = clause.time_to_live[side];
    if (!both_append_only || (side == kRightSide && !rows::makes_pairs(clause.type))) continue;
    if (!clause.time_to_live[side]) retention.until = until_of(clause, side);
    retention.other_key_is_unique = has_unique_key(clause, plan, 1 - side);
  }
  return plan;
}

}  // namespace weir::sql
