#include <weir/sql/repeatability.hpp>

#include <algorithm>

#include <weir/sql/apply.hpp>
#include <weir/sql/calc.hpp>
#include <weir/sql/determinism.hpp>
#include <weir/sql/group_by.hpp>
#include <weir/sql/join.hpp>
#include <weir/sql/suspended_view.hpp>
#include <weir/sql/temporal_relation.hpp>
#include <weir/sql/union_all.hpp>

namespace weir::sql {

bool is_keyed_sink(const Sink& sink) {
  const WrittenTable& table = sink.table();
  return !table.is_view && !table.key.empty() && (table.writing.takes == rows::RowChanges::Upserts || table.writing.by_key);
}

bool needs_arrival_order(const Relation& relation) {
  if (const auto* sink = dynamic_cast<const Sink*>(&relation))
    return is_keyed_sink(*sink) && !sink->input().properties().is_unique(sink->table().key) && sink->input().properties().append_only();
  if (const auto* groups = dynamic_cast<const GroupBy*>(&relation)) {
    return std::ranges::any_of(groups->spec().calls, [](const BoundAggregate& call) {
      return call.call.kind > rows::AggregateKind::Max && depends_on_order(call.call);
    });
  }
  return std::ranges::any_of(relation.describe().dependencies, [](const Dependency& dependency) {
    return dependency.kind == Dependency::Kind::ArrivalOrder && dependency.cause != "ties in a ranking";
  });
}

bool needs_key_order(const Relation& relation) {
  if (const auto* sink = dynamic_cast<const Sink*>(&relation)) return !sink->table().is_view;
  return dynamic_cast<const Calc*>(&relation) == nullptr && dynamic_cast<const GroupBy*>(&relation) == nullptr && !is_union_all(relation);
}

void require_repeatable(const Relation& relation) {
  if (is_filter_by_clock(relation)) return;
  if (suspended_layout(relation) != nullptr) throw BackfillObstacle("the view is suspended; resume it with ALTER MATERIALIZED VIEW");
  if (const auto* join = dynamic_cast<const Join*>(&relation); join != nullptr && join->plan().strategy == JoinPlan::Strategy::Lookup)
    throw BackfillObstacle("a lookup join would find the present rows of its table instead of the earlier ones");
  for (const auto& [kind, cause] : relation.describe().dependencies) {
    if (kind == Dependency::Kind::ProcessingTime && !relation.inputs().empty())
      throw BackfillObstacle("the result depends on processing time (" + cause + ")");
  }
}

std::string deviation_of(const Relation& relation) {
  if (const TableFunction* step = python_step_of(relation)) return "the Python step '" + step->name + "' has to run again for earlier rows";
  for (const auto& [kind, cause] : relation.describe().dependencies) {
    if (kind == Dependency::Kind::Function) return cause + " is not deterministic, and has to run again for earlier rows";
    if (kind == Dependency::Kind::TimeToLive)
      return "the TTL of " + cause + " starts again for all earlier rows, including those that have expired";
  }
  return {};
}

}  // namespace weir::sql
