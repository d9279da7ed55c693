// Authorizes a request and dispatches it, either to a local handler from route_table.cpp or to the cluster's leader.
//
// If a token is set, it is required for everything except /healthz, /livez, the dashboard's files and the question whether a token is
// needed. Without one, local users are allowed but the web pages in their browsers are not: cross-origin requests are refused, and so are
// host names that are not this machine's. route_access.hpp decides what each role may do.
//
// Thread-safe. No function throws.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>

#include <weir/node/route_table.hpp>

namespace weir {

/// The paths that monitoring systems poll frequently.
constexpr std::array<std::string_view, 3> kProbePaths = {"/livez", "/healthz", "/metrics"};
bool is_probe(const std::string& path);

/// Whether a body sent to this path may be large and slow to arrive.
bool is_upload(const std::string& path);

class HttpRoutes {
 public:
  explicit HttpRoutes(HttpRoutesOptions options) : options_(std::move(options)) {}

  HttpAnswer answer(const HttpRequest& request);
  /// Ends all current and future waits for the leader.
  void stop() { cluster_.stop(); }

 private:
  std::optional<HttpAnswer> refuse_unauthorized(const HttpRequest& request, const std::optional<Principal>& principal) const;
  HttpAnswer answer_within_role(const HttpCall& request);
  HttpAnswer route(const HttpCall& request, const RouteMatch& found);
  bool serves(const Route::NodeHandler& handler) const;
  HttpAnswer call(const Route::NodeHandler& handler, const HttpCall& call);
  HttpAnswer to_leader(const HttpRequest& request, const Route* route);

  const HttpRoutesOptions options_;
  ClusterCalls cluster_{options_};
  BundleReader reader_{options_, cluster_};
  BundleRoutes bundles_{options_, reader_};
  IngestRoutes ingest_{options_, cluster_};
  MirrorRoutes mirrors_{options_, cluster_};
  TokenRoutes tokens_{options_};
  JobRoutes jobs_{options_, cluster_, reader_};
  LogRoutes logs_{options_, cluster_};
  ServerRoutes server_{options_, cluster_};
  SqlRoutes sql_{options_};
};

}  // namespace weir
