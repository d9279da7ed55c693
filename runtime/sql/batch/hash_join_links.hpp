// How the hash joins of a plan control the relations of their probe sides: whether a join may hold them back while it builds, and which scans
// get its keys as runtime filters. Both depend on the readers of those relations, so they are found in the finished plan.
#pragma once

#include <map>
#include <set>
#include <vector>

#include <weir/rows/runtime_filter.hpp>
#include <weir/sql/relation.hpp>

namespace weir::sql {

struct KeyFilter {
  Expression key;  // over the build side
  std::shared_ptr<rows::RuntimeFilter> filter;
};

struct HashJoinLinks {
  std::set<const Relation*> holding_probe_side;
  std::map<const Relation*, std::vector<KeyFilter>> filters_of_joins;
  std::map<const Relation*, std::vector<rows::ColumnFilter>> filters_of_scans;
};

HashJoinLinks link_hash_joins(const Relations& sinks);

}  // namespace weir::sql
