// The routes about the server itself: its probes and metrics, what it can do, the description of its API, and the dashboard's files.
// A resource; any thread, several at once.
#pragma once

#include <chrono>
#include <memory>
#include <mutex>
#include <optional>
#include <utility>

#include <weir/node/cluster_calls.hpp>
#include <weir/node/page_files.hpp>

namespace weir {

class ServerRoutes {
 public:
  /// Both outlive this.
  ServerRoutes(const HttpRoutesOptions& options, ClusterCalls& cluster) : options_(options), cluster_(cluster) {}

  HttpHandler alive, health, metrics, status, description, server;
  HttpAnswer page(const HttpRequest& request) const;

 private:
  /// The result is shared by the requests that use it.
  std::shared_ptr<const PageFiles> page_files() const;

  const HttpRoutesOptions& options_;
  ClusterCalls& cluster_;
  std::mutex health_mutex_;  // one request contacts the leader; the others wait for its result
  std::optional<std::pair<std::chrono::steady_clock::time_point, HttpAnswer>> health_;
};

}  // namespace weir
