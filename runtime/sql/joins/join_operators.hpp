// Adds the operators of a join to a graph. Each side is cut down to the columns that the join reads, with its keys computed, and is dealt
// by the keys. A join without keys has one task.
#pragma once

#include <weir/sql/graph_builder.hpp>
#include <weir/sql/join_plan.hpp>
#include <weir/sql/scan.hpp>

namespace weir::sql {

/// Borrows the clause and the plan.
struct JoinToBuild {
  const JoinClause& clause;
  const JoinPlan& plan;
  ColumnList results;  // as in rows::JoinSpec
  rows::RowTypePtr output;
  std::string name;  // of its state
};

/// Throws SqlError for a join that cannot run.
RowStream add_join(GraphBuilder& builder, const JoinToBuild& join);

/// Null unless the relation is a Scan, or Calcs over one.
const Scan* scan_of_table(const Relation& table);
/// Whether a lookup asks a server for each key. Otherwise it reads the whole table.
bool asks_server(const JoinClause& lookup);

}  // namespace weir::sql
