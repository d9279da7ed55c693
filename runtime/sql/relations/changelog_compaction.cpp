#include <weir/sql/changelog_compaction.hpp>

#include <weir/rows/compacted_changes.hpp>
#include <weir/sql/join.hpp>
#include <weir/sql/optimiser.hpp>
#include <weir/sql/scan.hpp>

namespace weir::sql {

std::set<const Relation*> scans_to_compact(const Relations& roots) {
  std::set<const Relation*> scans;
  Relations versioned;
  for (const RelationPtr& relation : inputs_first(roots)) {
    const auto* scan = dynamic_cast<const Scan*>(relation.get());
    if (scan != nullptr && scan->table().batch && scan->properties().changes == Changes::Retracts) scans.insert(scan);
    const auto* join = dynamic_cast<const Join*>(relation.get());
    if (join != nullptr && join->plan().strategy == JoinPlan::Strategy::Temporal) versioned.push_back(join->inputs().back());
  }
  for (const RelationPtr& relation : inputs_first(versioned)) scans.erase(relation.get());
  return scans;
}

RowStream add_compaction(GraphBuilder& builder, const RowStream& changes, const std::string& table) {
  // Rows that are not partitioned yet go to a single task, which preserves their order for LAST_VALUE and similar aggregates.
  const RowInput in = partitioned_by(changes, changes.partitioned_by.empty() ? ColumnList() : changes.partitioned_by.front());
  return builder.add({.name = table + "/remaining rows",
                      .make = rows::compacted_changes(changes.type, in.partitioned_by),
                      .inputs = {in},
                      .type = changes.type,
                      .partitioned_by = changes.partitioned_by,
                      .inserted = true});  // by release 0.12
}

}  // namespace weir::sql
