// Messages about a cluster that `weir recover` has given a new id.
#pragma once

#include <string>

#include <weir/wire/control.hpp>

namespace weir::wire {

/// Answers the NodeHello of a node that still has a former id. That node exits, so that the former voters do not run the jobs as well.
struct ClusterRecovered {
  std::string cluster;  // the new id
};
WEIR_LAZY_RECORD(ClusterRecovered, cluster);

}  // namespace weir::wire
