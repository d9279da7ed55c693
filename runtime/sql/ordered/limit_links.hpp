// Connects each unbounded scan to the limits after which none of its rows can reach a sink; see operators/source_demand.hpp.
#pragma once

#include <map>

#include <weir/graph/job_graph.hpp>
#include <weir/operators/source_demand.hpp>
#include <weir/sql/relation.hpp>

namespace weir::sql {

class LimitLinks {
 public:
  explicit LimitLinks(const Relations& sinks);

  /// Returns null if the relation stops no source.
  LimitProgressPtr progress_of(const Relation& limit) const;
  /// Makes the source of a scan obey its limits, if it has any.
  void apply(const Relation& scan, GraphNode& source) const;

 private:
  std::map<const Relation*, LimitProgressPtr> limits_;
  std::map<const Relation*, SourceDemand> scans_;
};

}  // namespace weir::sql
