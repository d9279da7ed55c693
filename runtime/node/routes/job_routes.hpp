// The routes that submit and change jobs. The leader decides on them but never runs a bundle's code: the node that receives the request
// inspects the bundle and forwards its findings. Thread-safe.
#pragma once

#include <weir/node/bundle_reader.hpp>

namespace weir {

class JobRoutes {
 public:
  /// All three outlive this.
  JobRoutes(const HttpRoutesOptions& options, ClusterCalls& cluster, BundleReader& bundles)
      : options_(options), cluster_(cluster), bundles_(bundles) {}

  HttpHandler submit, change, savepoint;

 private:
  /// A job's code and options. `file` is an Error if no node has the bundle.
  struct Version {
    api::SubmitRequest job;
    Result<std::filesystem::path> file;
  };

  Result<api::SubmitRequest> checked(api::SubmitRequest request);
  /// Returns a value of kStoredJoinsOption with which the script keeps more of the stored state, or nothing if it makes no difference.
  std::optional<std::string> stored_joins_for(Version script, const std::set<std::string>& stored) const;
  Result<JobOutline> outline(const Version& version) const;

  const HttpRoutesOptions& options_;
  ClusterCalls& cluster_;
  BundleReader& bundles_;
};

}  // namespace weir
