// The optimised relations of a planned job, with their nodes in its graph. The script's text must outlive it.
#pragma once

#include <weir/sql/graph_builder.hpp>

namespace weir::sql {

struct JobRelations {
  Relations sinks;
  std::map<const Relation*, RowStream> streams = {};
  std::map<const Relation*, std::vector<NodeId>> states = {};  // as in GraphBuilder
  std::size_t nodes = 0;                                       // later nodes of the graph belong to no relation
  std::map<std::string, std::uint64_t> functions = {};         // UserFunctions::definitions()
  std::set<NodeId> paused = {};                                // the sources of suspended views
};

}  // namespace weir::sql
