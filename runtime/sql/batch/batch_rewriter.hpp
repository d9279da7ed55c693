// Rewrites a plan in batch mode for the operators of operators/rows/batch. Until then it is planned like a streaming query, in which
// aggregates and outer joins are updating.
#pragma once

#include <set>

#include <weir/sql/join.hpp>
#include <weir/sql/scan.hpp>

namespace weir::sql {

class BatchRewriter {
 public:
  explicit BatchRewriter(const Relations& sinks);

  /// A step of the optimiser: `now` is `old` over its rewritten inputs.
  RelationPtr rewrite(const Relation& old, const RelationPtr& now);

 private:
  RelationPtr rewrite_join(const Join& join);
  /// If the relation is a chain of Calcs over a columnar table, returns a copy that shares nothing. Otherwise returns the relation.
  RelationPtr with_own_scan(const RelationPtr& relation);

  std::set<const Relation*> retracting_;  // these may emit retractions even in batch mode
  std::uint32_t copied_scans_ = 0;
};

/// Returns true for the relation that declares its input append-only. It passes all rows and columns through.
bool is_final_rows(const Relation& relation);

}  // namespace weir::sql
