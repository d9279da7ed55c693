// Decides which nodes can run a job while the cluster has two releases. Compiled code needs the series that it was built for. A script runs
// on both at once, unless they plan it differently. The leader learns this from the job's workers. A value.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include <weir/coordination/placement.hpp>

namespace weir {

class ReleaseFit {
 public:
  /// `series` is empty for a script.
  void needs(const std::string& bundle, const std::string& series);
  /// Records that two series plan the bundle differently. Returns false if that was already known.
  bool keep_apart(const std::string& bundle) { return apart_.insert(bundle).second; }

  /// Returns the nodes that can run the bundle together.
  std::vector<PlacementNode> fitting(const std::string& bundle, std::vector<PlacementNode> nodes) const;
  /// Like weir::place(), restricted to the fitting nodes. The Error says why the others were excluded.
  Result<std::vector<ClusterNodeId>> place(const std::string& bundle, const PlacementRequest& request,
                                           const std::vector<PlacementNode>& nodes) const;

 private:
  std::map<std::string, std::string> series_;  // by bundle
  std::set<std::string> apart_;
};

/// Whether the nodes are of more than one series.
bool has_several_series(const std::vector<PlacementNode>& nodes);

}  // namespace weir
