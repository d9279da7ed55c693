#include <weir/node/http_routes.hpp>

#include <algorithm>
#include <tuple>

#include <weir/base/exception_text.hpp>
#include <weir/node/monitor_view.hpp>
#include <weir/node/request_origin.hpp>
#include <weir/node/route_access.hpp>

namespace weir {
namespace {

constexpr std::string_view kApi = "/api/v1/";
constexpr std::string_view kBundles = "/api/v1/bundles";
constexpr std::uint64_t kMostJsonBytes = 1 << 20;

HttpAnswer wrong_method(std::string_view methods) {
  return http_error(http::kWrongMethod, "the path supports only " + std::string(methods));
}

std::string method_of(const HttpRequest& request) { return request.method == "HEAD" ? "GET" : request.method; }

/// Returns the whole body, or an error response.
std::variant<std::string, HttpAnswer> json_body(const HttpRequest& request) {
  const std::uint64_t bytes = request.head.body_bytes;
  if (bytes != 0 && request.method != "POST") return http_error(http::kBadRequest, "the request must not have a body");
  if (bytes > kMostJsonBytes) return http_error(http::kTooLarge, "the body exceeds " + std::to_string(kMostJsonBytes) + " bytes");
  if (bytes != 0 && !has_content_type(request.head, "application/json"))
    return http_error(http::kWrongKind, "the request body must be application/json");
  auto json = whole_body(request);
  if (!json) return bad_request(json.error());
  return std::move(*json);
}

}  // namespace

bool is_probe(const std::string& path) { return std::find(kProbePaths.begin(), kProbePaths.end(), path) != kProbePaths.end(); }

bool is_upload(const std::string& path) { return path == kBundles; }

HttpAnswer HttpRoutes::answer(const HttpRequest& request) {
  try {
    const std::optional<Principal> principal = options_.token.authenticate(request.head.authorization);
    if (auto refused = refuse_unauthorized(request, principal)) return *refused;
    return is_page_path(request.path) ? server_.page(request) : answer_within_role({request, 0, {}, principal.value_or(Principal())});
  } catch (...) {
    return http_error(http::kOurFault, current_exception_text());
  }
}

std::optional<HttpAnswer> HttpRoutes::refuse_unauthorized(const HttpRequest& request, const std::optional<Principal>& principal) const {
  const Route* route = find_route(request.method, request.path).of_path;
  if (route != nullptr && route->scope == Route::Scope::Probe && request.path != kServerPath) return {};
  if (!is_same_origin(request.head))
    return http_error(http::kForbidden,
                      "the request comes from a page of another origin, or via a proxy that forwards neither Host nor X-Forwarded-Host");
  if (options_.token.empty()) {
    if (options_.names == HttpRoutesOptions::Names::Any || is_own_name(request.head.host)) return {};
    return http_error(http::kForbidden, "a node without a token must be addressed as localhost or by its IP address, not by another name");
  }
  if (is_page_path(request.path) || principal) return {};
  if (options_.token.is_unverifiable(request.head.authorization))
    return try_again("this node has not received any named tokens from a leader yet; try again", std::chrono::seconds(1));
  const bool tries_token = !request.head.authorization.empty();
  if (tries_token || request.path != kServerPath)
    options_.token.log_refusal(request.socket, tries_token ? "an HTTP request with a wrong token" : "an HTTP request without a token");
  if (request.path == kServerPath) return {};
  return http_error(http::kUnauthorized, "the node's token is required: Authorization: Bearer TOKEN");
}

HttpAnswer HttpRoutes::answer_within_role(const HttpCall& request) {
  const RouteMatch found = find_route(method_of(request), request.path);
  std::optional<HttpAnswer> denied = deny_route(request, found, cluster_);
  HttpAnswer answer = denied ? *std::move(denied) : redacted_answer(route(request, found), request, found, cluster_);
  if (answer.status == http::kForbidden)
    options_.token.log_refusal(request.socket, "an HTTP request that the token '" + request.principal.name + "' does not permit");
  audit_request(request, found, answer);
  return answer;
}

HttpAnswer HttpRoutes::route(const HttpCall& request, const RouteMatch& found) {
  const bool of_api = request.path.starts_with(kApi);
  const bool takes_query = found.of_path != nullptr && !found.of_path->query.empty();
  const bool is_here = found.route != nullptr && found.route->handlers.node && (!of_api || serves(*found.route->handlers.node));
  if (!options_.is_node() && of_api && !is_here) return to_leader(request, found.route);
  if (!takes_query && !request.query.empty()) return http_error(http::kBadRequest, "the path accepts no query parameters");
  if (is_here) {
    auto body = found.route->body.record != nullptr ? json_body(request) : std::string();
    if (const auto* refusal = std::get_if<HttpAnswer>(&body)) return *refusal;
    const HttpRequest& received = request;
    return call(*found.route->handlers.node, {received, found.id, std::get<std::string>(std::move(body)), request.principal});
  }
  if (found.of_path != nullptr && !found.of_path->is_for_leader()) return wrong_method(found.methods);
  // Also a path that is unknown here: during an upgrade the leader may be newer than this node.
  return of_api ? to_leader(request, found.route) : http_error(http::kNotFound, "there is no such path");
}

/// Whether this server has the handler. A standalone program passes all other requests to `ask`.
bool HttpRoutes::serves(const Route::NodeHandler& handler) const {
  if (options_.is_node() || handler == Route::NodeHandler(&ServerRoutes::server)) return true;
  if (std::holds_alternative<HttpHandler IngestRoutes::*>(handler)) return true;
  if (std::holds_alternative<HttpHandler MirrorRoutes::*>(handler)) return true;
  if (std::holds_alternative<HttpHandler LogRoutes::*>(handler)) return options_.gather_logs != nullptr;
  const bool of_sql = std::holds_alternative<HttpHandler SqlRoutes::*>(handler);
  return of_sql && options_.queries != nullptr && handler != Route::NodeHandler(&SqlRoutes::pack);
}

HttpAnswer HttpRoutes::call(const Route::NodeHandler& handler, const HttpCall& call) {
  const auto groups = std::tie(bundles_, tokens_, ingest_, mirrors_, jobs_, logs_, server_, sql_);
  return std::visit([&]<class Group>(HttpHandler Group::* member) { return (std::get<Group&>(groups).*member)(call); }, handler);
}

HttpAnswer HttpRoutes::to_leader(const HttpRequest& request, const Route* route) {
  const std::string method = method_of(request);
  if (method != "GET" && method != "POST" && method != "DELETE") return wrong_method("GET, POST or DELETE");
  auto body = is_upload(request.path) ? std::string() : json_body(request);  // a program rejects uploads unread
  if (const auto* refusal = std::get_if<HttpAnswer>(&body)) return *refusal;
  if (route != nullptr && !route->query.empty()) {
    const auto json = query_as_json(request.query);
    if (!json) return bad_request(json.error());
    body = *json;
  }
  return cluster_.ask({.method = method, .path = request.path, .body = std::get<std::string>(std::move(body)), .socket = request.socket});
}

}  // namespace weir
