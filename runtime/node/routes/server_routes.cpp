#include <weir/node/server_routes.hpp>

#include <weir/base/version.hpp>
#include <weir/node/admin_api.hpp>
#include <weir/node/cluster_metrics.hpp>
#include <weir/node/manual_files.hpp>
#include <weir/node/node_status.hpp>
#include <weir/node/openapi.hpp>
#include <weir/node/request_origin.hpp>

namespace weir {
namespace {

constexpr const char* kText = "text/plain; charset=utf-8";
constexpr const char* kMetricsType = "text/plain; version=0.0.4; charset=utf-8";
constexpr std::chrono::seconds kHealthAge{1};        // the response is cached, because the route needs no token
constexpr std::int64_t kMetricsLeaderWaitMs = 1000;  // bridges a handover
constexpr std::int64_t kHungLogSyncMs = 10'000;      // slower than any working disk
constexpr std::int64_t kBlockedNodeMs = 60'000;      // far longer than any pause of an overloaded machine

/// Nothing inline, nothing from elsewhere, and no text that becomes markup.
constexpr std::string_view kPagePolicy =
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; connect-src 'self'; base-uri 'none'; "
    "form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'";

}  // namespace

/// The liveness probe does not contact the leader, because restarting a node that has no leader would not help. A Raft member that has
/// failed resumes by itself, so it is only mentioned.
HttpAnswer ServerRoutes::alive(const HttpCall&) {
  const api::NodeStatus own = options_.status ? options_.status() : api::NodeStatus();
  if (own.age_ms >= kBlockedNodeMs) return {http::kUnavailable, "this node's event loop is blocked\n", kText};
  return {http::kOk, own.raft.failure ? "alive, but this node cannot write its Raft log\n" : "ok\n", kText};
}

HttpAnswer ServerRoutes::health(const HttpCall&) {
  const api::RaftStatus raft = options_.status ? options_.status().raft : api::RaftStatus();
  if (raft.failure || raft.pending_sync_ms >= kHungLogSyncMs) return {http::kUnavailable, "this node cannot write its Raft log\n", kText};
  const std::lock_guard lock(health_mutex_);
  if (health_ && std::chrono::steady_clock::now() - health_->first < kHealthAge) return health_->second;
  const bool well = cluster_.ask({.method = "GET", .path = "/api/v1/version", .timeout = options_.health_timeout}).status == http::kOk;
  health_.emplace(std::chrono::steady_clock::now(),
                  well ? HttpAnswer{http::kOk, "ok\n", kText} : HttpAnswer{http::kUnavailable, "no leader answers\n", kText});
  return health_->second;
}

/// A node serves its own metrics in any case, and the cluster's if a leader sends them.
HttpAnswer ServerRoutes::metrics(const HttpCall& call) {
  const auto is_leaderless = [this] { return options_.status && options_.status().leaderless_ms >= kMetricsLeaderWaitMs; };
  std::string text;
  if (!is_leaderless()) {
    const auto summary = call.query.find(kMetricsSummary);
    const std::string body = summary != call.query.end() && summary->second == "1" ? kMetricsSummary : "";
    HttpAnswer answer =
        cluster_.ask({.method = "GET", .path = std::string(kMetricsPath), .body = body, .socket = call.socket, .is_futile = is_leaderless});
    if (answer.status == http::kOk) text = std::move(answer.body);
    else if (!options_.status) return answer;
  }
  if (options_.status) text += node_status_metrics(options_.status());
  return {http::kOk, std::move(text), kMetricsType};
}

HttpAnswer ServerRoutes::status(const HttpCall&) { return http_json(options_.status ? options_.status() : api::NodeStatus()); }

HttpAnswer ServerRoutes::description(const HttpCall&) { return {http::kOk, std::string(openapi_description())}; }

HttpAnswer ServerRoutes::server(const HttpCall& call) {
  const bool token_required = !options_.token.empty();
  api::ServerInfo info{.token_required = token_required, .authorized = !call.principal.name.empty()};
  if (!info.authorized) return http_json(info);
  info.kind = options_.is_node() ? "cluster" : "program";
  info.version = kVersion;
  info.user = call.principal.name;
  info.role = role_name(call.principal.role);
  if (!options_.node.empty()) info.node = options_.node;
  info.page = page_files()->hash();
  info.features = options_.features;
  if (options_.is_node()) info.features->insert(info.features->end(), {"nodes", "submit", "stop", "tap", "steer", "rescale"});
  if (options_.queries != nullptr) info.features->emplace_back("query");
  if (options_.queries != nullptr && options_.queries->catalog() != nullptr) info.features->emplace_back("catalog");
  if (options_.scripts() != nullptr) info.features->emplace_back("sql");
  return http_json(info);
}

HttpAnswer ServerRoutes::page(const HttpRequest& request) const {
  if (request.method != "GET" && request.method != "HEAD") return http_error(http::kWrongMethod, "the path supports only GET");
  if (is_manual_path(request.path)) return manual_file(request.path);
  const auto files = page_files();
  const auto file = files->find(request.path);
  if (!file) return http_error(http::kNotFound, "this release's dashboard has no such file; reload the page");
  HttpAnswer answer{http::kOk, std::string(file->bytes), std::string(file->type)};
  answer.policy = kPagePolicy;
  if (file->immutable) answer.caching = "max-age=31536000, immutable";
  return answer;
}

std::shared_ptr<const PageFiles> ServerRoutes::page_files() const {
  static const auto embedded = std::make_shared<const PageFiles>(PageFiles::embedded());
  return options_.page_folder.empty() ? embedded : std::make_shared<const PageFiles>(PageFiles::of_folder(options_.page_folder));
}

}  // namespace weir
