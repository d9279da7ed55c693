// The routes that submit and change jobs. The leader decides on them, but runs no code of a bundle: the node that takes the request
// looks into the bundle, and passes on what it has found. Any thread, several at once.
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
  /// A job's code and options. Its file is an Error if no node gives the bundle.
  struct Version {
    api::SubmitRequest job;
    Result<std::filesystem::path> file;
  };

  Result<api::SubmitRequest> checked(api::SubmitRequest request);
  /// The value of kStoredJoinsOption with which a script keeps more of these operators' state; nothing if it needs none, or no other.
  std::optional<std::string> stored_joins_for(Version script, const std::set<std::string>& stored) const;
  Result<JobOutline> outline(const Version& version) const;
  api::StateEffects effects(const Version& before, const Version& now, const std::vector<std::string>& drop_state) const;

  const HttpRoutesOptions& options_;
  ClusterCalls& cluster_;
  BundleReader& bundles_;
};

}  // namespace weir
