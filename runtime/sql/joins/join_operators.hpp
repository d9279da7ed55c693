// Adds the operators of a join to the job graph. Each side is projected to the columns that the join reads plus its computed keys, and is
// hash-partitioned by the keys. A join without keys runs in a single task.
#pragma once

#include <weir/rows/calc_operator.hpp>
#include <weir/sql/graph_builder.hpp>
#include <weir/sql/join_plan.hpp>
#include <weir/sql/scan.hpp>

namespace weir::sql {

/// Borrows the relation, the clause and the plan.
struct JoinToBuild {
  const Relation& relation;
  const JoinClause& clause;
  const JoinPlan& plan;
  ColumnList results;  // as in rows::JoinSpec
  rows::RowTypePtr output;
  std::string name;  // the name of its state
};

/// Throws SqlError for a join that cannot run.
RowStream add_join(GraphBuilder& builder, const JoinToBuild& join);

/// Returns the Scan if the relation is a Scan or a chain of Calcs over one, and otherwise null.
const Scan* scan_of_table(const Relation& table);
/// Flattens such a chain into one filter and projection over its Scan.
rows::CalcSpec calc_of_table(const Relation& table);
/// Returns true if a lookup join queries an external system for each key, and false if it loads the whole table.
bool asks_server(const JoinClause& lookup);

}  // namespace weir::sql
