// The routes that submit and change jobs. The leader decides on them but never runs a bundle's code: the node that receives the request
// inspects the bundle and forwards its findings. Thread-safe.
#pragma once

#include <weir/node/backfill_request.hpp>
#include <weir/node/bundle_reader.hpp>

namespace weir {

class JobRoutes {
 public:
  /// All three outlive this.
  JobRoutes(const HttpRoutesOptions& options, ClusterCalls& cluster, BundleReader& bundles)
      : options_(options), cluster_(cluster), bundles_(bundles) {}

  HttpHandler submit, check, change, start, savepoint;

 private:
  /// A job's code and options. `file` is an Error if no node has the bundle.
  struct Version {
    api::SubmitRequest job;
    Result<std::filesystem::path> file;
    std::optional<BackfillRun> backfill = {};
  };

  HttpAnswer forward_submission(const HttpCall& call, const std::string& leader_path);
  std::optional<HttpAnswer> deny_name(const std::string& name, const HttpCall& call);
  /// `job` is the job that is upgraded, or 0.
  std::optional<HttpAnswer> deny_views(const std::optional<std::string>& links, std::uint64_t job, const HttpCall& call);
  HttpAnswer forward_change(const HttpCall& call, api::ChangeRequest request);
  std::optional<HttpAnswer> enable_restart(const api::JobInfo& job) const;
  Result<api::SubmitRequest> checked(api::SubmitRequest request);
  /// Has the script planned from the statistics that this node can read, within the choices of `stored`. Returns the value of
  /// plan_record::kOption with which every node makes the same plan, or nothing if the job needs no such option.
  std::optional<std::string> chosen_plan_for(Version script, const std::string& stored) const;
  /// Returns a value of kStoredJoinsOption with which the script keeps more of the stored state, or nothing if it makes no difference.
  std::optional<std::string> stored_joins_for(Version script, const std::set<std::string>& stored) const;
  /// Returns nothing if the upgrade has to do without a backfill. A dry run asks the leader whether it knows an obstacle.
  std::optional<HttpAnswer> change_with_backfill(const HttpCall& call, const api::ChangeRequest& plain, BackfillRequest& filling);
  Result<JobOutline> outline(const Version& version) const;
  /// Returns the outline of a script, with its effects on the state in the job's savepoint.
  Result<JobOutline> outline_for_restore(const api::SubmitRequest& job, const std::filesystem::path& file, const std::string& script) const;

  const HttpRoutesOptions& options_;
  ClusterCalls& cluster_;
  BundleReader& bundles_;
};

}  // namespace weir
