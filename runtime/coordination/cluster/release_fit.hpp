// Which nodes can run a job while the cluster has two releases. Compiled code needs the series that it was built for. A script runs on both
// at once, unless they plan it differently. The leader learns this from the job's workers. A value.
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
  /// Two series have planned it differently. False when that was known.
  bool keep_apart(const std::string& bundle) { return apart_.insert(bundle).second; }

  /// Those of the nodes that can run it together.
  std::vector<PlacementNode> fitting(const std::string& bundle, std::vector<PlacementNode> nodes) const;
  /// As place(), on those; the Error says why others do not count.
  Result<std::vector<ClusterNodeId>> place(const std::string& bundle, const PlacementRequest& request,
                                           const std::vector<PlacementNode>& nodes) const;

 private:
  std::map<std::string, std::string> series_;  // by bundle
  std::set<std::string> apart_;
};

/// Whether the nodes are of more than one series.
bool has_several_series(const std::vector<PlacementNode>& nodes);

}  // namespace weir
