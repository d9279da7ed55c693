#include <weir/sql/limit_links.hpp>

#include <algorithm>
#include <set>

#include <weir/operators/source.hpp>
#include <weir/sql/optimiser.hpp>
#include <weir/sql/ranked_rows.hpp>
#include <weir/sql/sink.hpp>

namespace weir::sql {
namespace {

using LimitSet = std::set<const RankedRows*>;

/// Returns true if no input changes the result once it has its number of rows.
bool is_final_limit(const RankedRows::Spec& spec) {
  return spec.strategy == RankedRows::Strategy::First && spec.partitions.keys.empty() && spec.ranks.last != rows::RankRange::kAll &&
         !spec.settings.time_to_live;
}

/// Follows each path from the scan to the first of these limits, and returns those that it meets. Empty if a path reaches a sink instead.
LimitSet enclosing_limits(const Relation& scan, const LimitSet& limits, const Readers& readers) {
  LimitSet met;
  std::set<const Relation*> seen;
  for (std::vector<const Relation*> open{&scan}; !open.empty();) {
    const auto found = readers.find(open.back());
    open.pop_back();
    if (found == readers.end()) return {};
    for (const Relation* reader : found->second) {
      if (const auto* ranked = dynamic_cast<const RankedRows*>(reader); limits.contains(ranked)) met.insert(ranked);
      else if (seen.insert(reader).second) open.push_back(reader);
    }
  }
  return met;
}

/// The source of a database's changes may serve other tables too. A materialized view can be queried only while its job runs, so such a job
/// stops a source only to save its messages.
bool may_stop_at_limit(const rows::SourceProperties& reading, const Relations& sinks) {
  if (reading.bounded || reading.is_stream || !reading.shared_source.empty()) return false;
  const auto is_view = [](const RelationPtr& sink) { return static_cast<const Sink&>(*sink).table().is_view; };
  return !reading.consumes.empty() || std::ranges::none_of(sinks, is_view);
}

}  // namespace

LimitLinks::LimitLinks(const Relations& sinks) {
  const Relations relations = inputs_first(sinks);
  LimitSet limits;
  for (const RelationPtr& relation : relations) {
    const auto* ranked = dynamic_cast<const RankedRows*>(relation.get());
    if (ranked != nullptr && is_final_limit(ranked->spec())) limits.insert(ranked);
  }
  if (limits.empty()) return;
  const Readers readers = readers_of(sinks);
  for (const RelationPtr& relation : relations) {
    const auto* scan = dynamic_cast<const Scan*>(relation.get());
    if (scan == nullptr || !may_stop_at_limit(scan->table().reading, sinks)) continue;
    // The nearest limits may stop the scan together, and an outer one alone.
    std::set<LimitSet> sets{enclosing_limits(*scan, limits, readers)};
    for (const RankedRows* limit : limits) sets.insert(enclosing_limits(*scan, {limit}, readers));
    sets.erase(LimitSet());
    for (const LimitSet& set : sets) {
      SourceDemand& demand = scans_[scan];
      demand.consumes = !scan->table().reading.consumes.empty();
      auto& linked = demand.limit_sets.emplace_back();
      for (const RankedRows* limit : set)
        linked.push_back(limits_.try_emplace(limit, std::make_shared<LimitProgress>(limit->spec().ranks.last)).first->second);
    }
  }
}

LimitProgressPtr LimitLinks::progress_of(const Relation& limit) const {
  const auto found = limits_.find(&limit);
  return found != limits_.end() ? found->second : nullptr;
}

void LimitLinks::apply(const Relation& scan, GraphNode& source) const {
  const auto found = scans_.find(&scan);
  if (found == scans_.end()) return;
  if (found->second.consumes) source.parallelism = source.most_parallelism = 1;  // it has one split, and can be chained to the limit so
  source.make = [make = std::move(source.make), demand = found->second] {
    std::unique_ptr<Operator> made = make();
    if (auto* splits = dynamic_cast<ReadSplits*>(made.get())) splits->set_demand(demand);
    return made;
  };
}

}  // namespace weir::sql
