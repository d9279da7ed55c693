// The routes that list the tables of a job's database mirrors, and command them. The mirror's own tasks answer (dataflow/mirror_endpoint.hpp).
//
// Any thread, several at once.
#pragma once

#include <weir/node/cluster_calls.hpp>

namespace weir {

class MirrorRoutes {
 public:
  /// Both arguments outlive this.
  MirrorRoutes(const HttpRoutesOptions& options, ClusterCalls& cluster) : options_(options), cluster_(cluster) {}

  HttpHandler list;
  HttpHandler command;

 private:
  HttpAnswer without_mirror(const HttpCall& call);

  const HttpRoutesOptions& options_;
  ClusterCalls& cluster_;
};

}  // namespace weir
