// The route that accepts rows for a source. It finds the source's task, forwards the request, and waits for the reply. If none comes, because
// a checkpoint is slow or the task has moved or failed, it does both again; the source recognizes a request that it already has.
//
// A request that names no job reaches only its sender's own jobs. Otherwise a developer could receive the rows of another user by defining
// a source of the same name.
//
// Any thread, several at once.
#pragma once

#include <map>
#include <mutex>

#include <weir/node/cluster_calls.hpp>

namespace weir {

inline constexpr std::string_view kIngestPath = "/api/v1/ingest/";

class IngestRoutes {
 public:
  /// Both arguments outlive this.
  IngestRoutes(const HttpRoutesOptions& options, ClusterCalls& cluster) : options_(options), cluster_(cluster) {}

  HttpHandler post;

 private:
  struct Delivery;

  std::optional<HttpAnswer> try_to_deliver(Delivery& delivery);
  std::optional<HttpAnswer> forward(Delivery& delivery, const wire::TaskViews& task) const;
  /// Returns nothing if the leader does not answer.
  std::optional<std::string> owner_of(std::uint64_t job);
  bool may_appear(const Delivery& delivery, const std::vector<wire::TaskViews>& answered);

  const HttpRoutesOptions& options_;
  ClusterCalls& cluster_;
  std::mutex owners_mutex_;
  std::map<std::uint64_t, std::string> owners_;  // a cache by job, whose owner never changes
};

}  // namespace weir
