// A lookup keeps its table in state, and the table's source keeps how far it has read. Whoever upgrades or resumes a job, or starts it
// from a savepoint, expects the table that the job names now, though the file may have the old name. So the state of the table and of
// all that feeds it is left out of such a restore, and the table is read as at the first start. Restarts and rescales keep it.
//
// That is not done by itself where it would harm: when a source cannot be read twice, or when its records also go elsewhere and would
// come twice there. `--drop-state LOOKUP/rows` asks for it all the same. Pure functions.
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
  std::set<NodeId> anew;             // lookups that read their tables anew
  std::set<NodeId> feeding;          // all that feeds those tables
  std::map<NodeId, KeptTable> kept;  // the other lookups
};

LookupTables lookup_tables(const JobGraph& graph, const std::vector<std::string>& drop_state);

/// "lookup 'price' keeps its table, since ...", with the way to have it read anew.
std::string kept_table_text(const std::string& lookup, const std::string& why);

/// Prepares a checkpoint of another run, or any piece of it, for this plan. Also resets the watermarks that the plan asks for.
void renew_tables(const Plan& plan, StoredJob& stored);

}  // namespace weir
