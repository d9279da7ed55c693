#include <weir/sql/window_extreme.hpp>

#include <algorithm>

#include <weir/sql/calc.hpp>
#include <weir/sql/group_by.hpp>

namespace weir::sql {
namespace {

/// Expressions over a relation, and the filters that its rows have passed, both rewritten for the first relation below it that is not a
/// Calc.
struct BelowCalcs {
  const Relation* base = nullptr;
  Expressions values;
  Expressions conjuncts = {};
};

std::optional<BelowCalcs> below_calcs(const Relation& relation, Expressions values) {
  BelowCalcs below{&relation, std::move(values)};
  for (const Calc* calc = nullptr; (calc = dynamic_cast<const Calc*>(below.base)) != nullptr; below.base = &calc->input()) {
    for (Expressions* list : {&below.values, &below.conjuncts}) {
      for (Expression& expression : *list) {
        std::optional<Expression> moved = calc->below(expression);
        if (!moved) return std::nullopt;
        expression = std::move(*moved);
      }
    }
    if (!calc->condition().is_deterministic()) return std::nullopt;
    for (const Expression& conjunct : rows::conjuncts_of(calc->condition())) below.conjuncts.push_back(conjunct);
  }
  return below;
}

/// Returns the call behind an output column of an aggregate, if it is an unfiltered MAX or MIN over whole tumbling windows.
const BoundAggregate* extreme_of_windows(const GroupBy& groups, const Expression& column) {
  const GroupBy::Spec& spec = groups.spec();
  if (!spec.keys.empty() || !spec.windowing || spec.windowing->given || spec.windowing->batch) return nullptr;
  const WindowShape& shape = spec.windowing->shape;
  if (shape.kind != WindowShape::Kind::Tumble || shape.time != TimeKind::Event || shape.local) return nullptr;
  if (!column.is_column() || column.index() >= spec.calls.size()) return nullptr;
  const BoundAggregate& call = spec.calls[column.index()];
  const bool is_extreme = call.call.kind == rows::AggregateKind::Max || call.call.kind == rows::AggregateKind::Min;
  return is_extreme && !call.filter ? &call : nullptr;
}

std::optional<rows::ExtremeFilterSpec> filter_by(const JoinClause& clause, std::uint32_t side, const JoinKey& key,
                                                 const TimeDistance& distance) {
  const Relation& stream = clause.side(side);
  const Relation& other = clause.side(1 - side);
  const Expression& value = key.values[side];
  const bool is_number = value.type().storage() == rows::Storage::Int32 || value.type().storage() == rows::Storage::Int64;
  if (key.null_matches || !value.is_column() || !is_number) return std::nullopt;
  const auto of_groups = below_calcs(other, {key.values[1 - side], other.column(distance.columns[1 - side])});
  const auto* groups = of_groups ? dynamic_cast<const GroupBy*>(of_groups->base) : nullptr;
  const BoundAggregate* call = groups != nullptr ? extreme_of_windows(*groups, of_groups->values[0]) : nullptr;
  if (call == nullptr || !of_groups->values[1].is_column()) return std::nullopt;
  const std::optional<WindowBound>& bound = groups->columns()[of_groups->values[1].index()].window;
  if (!bound) return std::nullopt;

  // Every row of the stream must also enter the aggregate, with the same value and time.
  const auto counted =
      below_calcs(groups->input(), {call->arguments.front(), groups->input().column(groups->spec().windowing->time_column)});
  const auto own = below_calcs(stream, {value, stream.column(distance.columns[side])});
  if (!counted || !own || counted->base != own->base || counted->values != own->values) return std::nullopt;
  const auto is_own = [&](const Expression& conjunct) { return std::ranges::count(own->conjuncts, conjunct) > 0; };
  if (!std::ranges::all_of(counted->conjuncts, is_own)) return std::nullopt;

  using Which = WindowBound::Which;
  using Extreme = rows::ExtremeFilterSpec::Extreme;
  const std::int64_t to_end = bound->which == Which::Start ? bound->shape.size_ms : bound->which == Which::Time ? 1 : 0;
  return rows::ExtremeFilterSpec{.extreme = call->call.kind == rows::AggregateKind::Max ? Extreme::Greatest : Extreme::Least,
                                 .value = value.index(),
                                 .time = distance.columns[side],
                                 .size_ms = bound->shape.size_ms,
                                 .offset_ms = bound->shape.offset_ms,
                                 .first_end_ms = (side == kLeftSide ? *distance.lower_ms : -*distance.upper_ms) + to_end,
                                 .last_end_ms = (side == kLeftSide ? *distance.upper_ms : -*distance.lower_ms) + to_end};
}

}  // namespace

std::optional<rows::ExtremeFilterSpec> extreme_filter_of(const JoinClause& clause, const JoinPlan& plan, std::uint32_t side) {
  const bool needs_only_matched = clause.type == JoinType::Inner || (clause.type == JoinType::Semi && side == kLeftSide);
  if (!needs_only_matched || clause.reading != JoinClause::Reading::Stream || !clause.side(side).properties().append_only())
    return std::nullopt;
  const std::vector<TimeDistance> distances = bounded_distances(clause);
  for (const TimeDistance& distance : distances) {
    for (const JoinKey& key : plan.keys) {
      if (auto filter = filter_by(clause, side, key, distance)) return filter;
    }
  }
  return std::nullopt;
}

}  // namespace weir::sql
