// The estimated rows of each set of leaves of a JoinGraph, and the cost of joining two sets with a hash join. Not thread-safe.
#pragma once

#include <unordered_map>
#include <vector>

#include <weir/sql/estimator.hpp>
#include <weir/sql/join_graph.hpp>

namespace weir::sql {

class JoinCosts {
 public:
  /// Borrows the graph. `leaves` has the relation of each leaf with all of its filters.
  JoinCosts(const JoinGraph& graph, const Relations& leaves, Estimator& estimator);

  /// The result does not depend on the order in which the leaves are joined.
  double rows(LeafSet set);
  /// Returns the cost of one join, without that of its sides, in units of one probed row.
  double of_join(LeafSet probe, LeafSet build);

 private:
  struct Member {
    std::size_t of_class = 0;
    ColumnEstimate estimate;
  };
  struct Leaf {
    double rows = 1;
    double table_rows = 1;
    JoinEffect effect = {};            // if it is attached
    std::vector<Member> members = {};  // one for each class that it has a member of
  };

  double joined_rows(LeafSet set) const;

  const JoinGraph& graph_;
  std::vector<Leaf> leaves_;
  std::vector<std::size_t> largest_first_;
  std::vector<double> selectivities_;  // of each predicate, beyond what its class and the leaves' filters account for
  std::unordered_map<LeafSet, double> rows_;
};

}  // namespace weir::sql
