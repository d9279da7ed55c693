// The one table of the HTTP API. A node's port, its leader, a program's admin port and the OpenAPI description all read it, so a new route
// is a row in route_table.cpp and a handler. Immutable; any thread.
#pragma once

#include <optional>
#include <span>
#include <variant>
#include <vector>

#include <weir/node/api_handlers.hpp>
#include <weir/node/bundle_routes.hpp>
#include <weir/node/ingest_routes.hpp>
#include <weir/node/job_routes.hpp>
#include <weir/node/log_routes.hpp>
#include <weir/node/mirror_routes.hpp>
#include <weir/node/server_routes.hpp>
#include <weir/node/sql_routes.hpp>
#include <weir/node/token_routes.hpp>
#include <weir/record/schema.hpp>

namespace weir {

/// This route reports whether a token is required, so it needs none itself.
constexpr std::string_view kServerPath = "/api/v1/server";

struct Route {
  enum class Scope : std::uint8_t {
    Cluster,  // every node gives the same answer
    Node,     // the answer is that of the node that is asked
    Probe,    // the same, and no token is needed
    Internal  // between nodes: neither served over HTTP nor described
  };
  using NodeHandler =
      std::variant<HttpHandler BundleRoutes::*, HttpHandler TokenRoutes::*, HttpHandler JobRoutes::*, HttpHandler LogRoutes::*,
                   HttpHandler ServerRoutes::*, HttpHandler SqlRoutes::*, HttpHandler IngestRoutes::*, HttpHandler MirrorRoutes::*>;
  /// A route without a `node` handler is passed on to the leader.
  struct Handlers {
    std::optional<NodeHandler> node = {};  // on the node that takes the request; it may pass it on
    LeaderHandler* leader = nullptr;       // on a cluster's leader
    JobsHandler* jobs = nullptr;           // on a cluster's leader, and on a program's admin port
  };
  struct Content {
    std::string_view type = {};    // empty: no body
    Schema (*record)() = nullptr;  // of JSON; null: any object
    bool required = true;          // of a request's body
  };
  struct Response {
    std::uint32_t status = 0;
    std::string_view description = {};  // empty: the standard error of this status
    Content content = {};
    bool retry_after = false;  // it has this header
  };
  /// An integer query parameter. The parameters of a GET reach the leader as a JSON object in the body.
  struct QueryNumber {
    std::string_view name;
    std::string_view description;
    std::optional<std::uint64_t> most = {};
    std::uint64_t least = 1;
  };

  std::string_view method;
  std::string_view path;  // with at most one parameter: {id} is a job's number, {node} a node's id, any other name a text
  std::string_view name;  // OpenAPI's operationId
  Scope scope;
  Handlers handlers;
  std::string_view summary;
  std::vector<Response> responses;  // besides the errors that follow from the scope, the method and a parameter
  Content body = {};
  std::vector<QueryNumber> query = {};

  bool is_for_leader() const { return handlers.leader != nullptr || handlers.jobs != nullptr; }
};

std::span<const Route> route_table();

/// The result of looking up a method and a path.
struct RouteMatch {
  const Route* route = nullptr;    // matches the method and the path
  const Route* of_path = nullptr;  // matches the path, with any method
  std::uint64_t id = 0;            // in the place of {id} or {node}
  std::string methods = {};        // that the path takes: "GET, POST"
};
RouteMatch find_route(std::string_view method, std::string_view path);

}  // namespace weir
