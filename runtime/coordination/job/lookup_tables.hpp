// A lookup keeps its table in state, and the table's source keeps its read position. After an upgrade, a resume or a start from a
// savepoint, users expect the current contents of the table, even if its file name is unchanged. Such a restore therefore omits the state
// of the table and of all operators that feed it, which reloads the table. Restarts and rescales keep it.
//
// The table is kept if a source is not replayable, or if its records also go to other operators, which would receive duplicates.
// `--drop-state LOOKUP/rows` forces the reload. Pure functions.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include <weir/coordination/restore.hpp>

namespace weir {

struct KeptTable {
  std::string why;
  std::set<std::string> files;  // that its sources name
};

struct LookupTables {
  std::set<NodeId> anew;             // lookups that reload their tables
  std::set<NodeId> feeding;          // all operators that feed those tables
  std::map<NodeId, KeptTable> kept;  // the other lookups
};

LookupTables lookup_tables(const JobGraph& graph, const std::vector<std::string>& drop_state);

/// Returns the notice "lookup 'price' keeps its table, since ...", which also says how to force a reload.
std::string kept_table_text(const std::string& lookup, const std::string& why);

/// Removes the tables to reload from a checkpoint of another run, or from a piece of one. Also resets the watermarks that the plan names.
void renew_tables(const Plan& plan, StoredJob& stored);

}  // namespace weir
