// Inspects bundles for the routes. A bundle that this node lacks is first fetched from another node, so that all nodes give the same
// response. Errors are meant for the client, and do not reveal this node's file paths.
//
// Thread-safe. Every function may take a few seconds.
#pragma once

#include <filesystem>
#include <mutex>
#include <string>

#include <weir/node/bundle.hpp>
#include <weir/node/cluster_calls.hpp>

namespace weir {

class BundleReader {
 public:
  /// Both outlive this.
  BundleReader(const HttpRoutesOptions& options, ClusterCalls& cluster) : options_(options), cluster_(cluster) {}

  Result<std::filesystem::path> file(const std::string& id);
  /// Stores a copy of a script that belongs to `owner` (job_owner.hpp), and returns its id.
  Result<std::string> copy_for(const std::string& id, const std::string& owner) const;
  Result<BundleMark> mark(const std::filesystem::path& file);
  /// Checks that a job can be built from the bundle with the request's options.
  Result<CheckedJob> check(const std::filesystem::path& file, const api::SubmitRequest& request) const;
  /// The state that such a job declares.
  Result<JobOutline> outline(const std::filesystem::path& file, const api::SubmitRequest& request,
                             const std::optional<BackfillRun>& backfill = {}) const;
  Result<api::BundleDescription> describe(const std::filesystem::path& file) const;

 private:
  const HttpRoutesOptions& options_;
  ClusterCalls& cluster_;
  std::mutex mark_mutex_;  // reading a mark loads the whole bundle into memory, so reads are serialized
};

}  // namespace weir
