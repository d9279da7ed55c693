#include <weir/node/route_table.hpp>

#include <weir/actors/restore_types.hpp>
#include <weir/base/exception_text.hpp>
#include <weir/base/parse_whole.hpp>
#include <weir/dataflow/mirror_records.hpp>
#include <weir/node/admin_api.hpp>
#include <weir/node/catalog_support.hpp>
#include <weir/node/entry_handlers.hpp>
#include <weir/node/job_view.hpp>
#include <weir/node/recent_log.hpp>
#include <weir/node/worker_log.hpp>
#include <weir/record/codec.hpp>

namespace weir {
namespace {

template <class T>
constexpr Route::Content kJsonOf{"application/json", Codec<T>::schema};
constexpr Route::Content kAnyJson{"application/json"};
constexpr Route::Content kPlainText{"text/plain"};
constexpr Route::Content kBytes{"application/octet-stream"};
constexpr Route::Response kScriptsBusy{503, "this node has reached its limit of concurrent script checks and previews; try again",
                                       kJsonOf<api::ErrorInfo>, true};

/// As text_of_node() makes it.
std::optional<ClusterNodeId> parse_node_id(std::string_view text) {
  const auto id = parse_whole<ClusterNodeId>(text, 16);
  return id && text == text_of_node(*id) ? id : std::nullopt;
}

/// Whether the path is the pattern's; then with what is in the place of "{id}" or "{node}", or 0.
std::optional<std::uint64_t> match_path(std::string_view pattern, std::string_view path) {
  const std::size_t place = pattern.find('{');
  if (place == std::string_view::npos) return pattern == path ? std::optional<std::uint64_t>(0) : std::nullopt;
  if (path.substr(0, place) != pattern.substr(0, place)) return {};
  const std::string_view after = pattern.substr(pattern.find('}') + 1);
  const std::string_view rest = path.substr(place);
  const std::string_view segment = rest.substr(0, rest.find('/'));
  if (rest.substr(segment.size()) != after) return {};
  if (pattern.substr(place).starts_with("{node}")) return parse_node_id(segment);
  return pattern.substr(place).starts_with("{id}") ? parse_job_id(segment) : 0;
}

}  // namespace

std::span<const Route> route_table() {
  using namespace handlers;
  using enum Route::Scope;
  // clang-format off
  static const Route routes[] = {
    {"GET", "/api/v1/version", "getVersion", Cluster, {.jobs = get_version},
     "Returns the version of Weir that the leader runs", {{200, "the version", kJsonOf<api::VersionInfo>}}},
    {"GET", "/api/v1/openapi.json", "getDescription", Node, {.node = &ServerRoutes::description},
     "Returns this OpenAPI description", {{200, "OpenAPI 3.0", kAnyJson}}},
    {"GET", "/api/v1/node", "getNodeStatus", Node, {.node = &ServerRoutes::status},
     "Returns this node's own view of the cluster, with or without a leader", {{200, "the node's view", kJsonOf<api::NodeStatus>}}},
    {"GET", "/api/v1/nodes", "listNodes", Cluster, {.jobs = get_nodes},
     "Lists all nodes that the cluster knows, ordered by name", {{200, "the nodes", kJsonOf<api::NodeList>}}},
    {"DELETE", "/api/v1/nodes/{node}", "forgetNode", Cluster, {.leader = forget_node},
     "Removes a node that has left or is unreachable; it rejoins the cluster if it is restarted", {{204, "the node was removed"}, {409}}},
    {"POST", "/api/v1/nodes/{node}/drain", "drainNode", Cluster, {.leader = drain_node},
     "Makes a node hand over its work and shut down", {{202, "the node was told to drain", kJsonOf<api::NodeInfo>}, {409}}},
    {"POST", "/api/v1/log-level", "setLogLevel", Cluster, {.leader = set_log_level},
     "Sets the log level of all running nodes until they restart", {{204, "the level was sent to the nodes"}},
     kJsonOf<api::LogLevelRequest>},
    {"POST", "/api/v1/restore", "restoreCluster", Cluster, {.leader = handlers::restore},
     "Restores the jobs and the catalog of a backup in object storage into an empty cluster",
     {{200, "what was restored, or would be", kJsonOf<api::RestoreInfo>}, {409}}, kJsonOf<api::RestoreRequest>},
    {"GET", "/api/v1/tokens", "listTokens", Cluster, {.node = &TokenRoutes::list},
     "Lists the names and roles of the named tokens", {{200, "the tokens", kJsonOf<api::TokenList>}}},
    {"POST", "/api/v1/tokens", "createToken", Cluster, {.node = &TokenRoutes::create},
     "Creates a token with the role reader, developer or admin", {{201, "the token, which cannot be shown again", kJsonOf<api::TokenInfo>},
     {409}}, kJsonOf<api::TokenRequest>},
    {"DELETE", "/api/v1/tokens/{token}", "revokeToken", Cluster, {.node = &TokenRoutes::revoke},
     "Revokes a token, and closes its PostgreSQL sessions and subscriptions", {{204, "the token was revoked"}}},
    {"GET", "/api/v1/jobs", "listJobs", Cluster, {.jobs = get_jobs},
     "Lists all jobs that the cluster knows, ordered by id", {{200, "the jobs", kJsonOf<api::JobList>}}},
    {"POST", "/api/v1/jobs", "submitJob", Cluster, {.node = &JobRoutes::submit, .leader = submit},
     "Submits a job from a bundle that was uploaded to a node", {{200, "the job of an earlier request with the same token", kJsonOf<api::JobInfo>},
     {201, "the new job", kJsonOf<api::JobInfo>}, {409}}, kJsonOf<api::SubmitRequest>},
    {"POST", "/api/v1/submissions/check", "checkSubmission", Cluster, {.node = &JobRoutes::check},
     "Checks whether the cluster would accept a job, without submitting it", {{204, "the job would be accepted"}, {409}},
     kJsonOf<api::SubmitRequest>},
    {"GET", "/api/v1/jobs/{id}", "getJob", Cluster, {.jobs = get_job},
     "Returns one job", {{200, "the job", kJsonOf<api::JobInfo>}}},
    {"DELETE", "/api/v1/jobs/{id}", "forgetJob", Cluster, {.leader = forget},
     "Deletes a job that has ended, with its checkpoints", {{204, "the job was deleted"}, {409}}},
    {"GET", "/api/v1/jobs/{id}/plan", "getPlan", Cluster, {.jobs = get_plan},
     "Returns the job's operator chains and their parallelism", {{200, "the plan", kJsonOf<api::PlanInfo>}}},
    {"GET", "/api/v1/jobs/{id}/tasks", "listTasks", Cluster, {.jobs = get_tasks},
     "Lists the job's tasks with their metrics", {{200, "the tasks", kJsonOf<api::TaskList>}}},
    {"GET", "/api/v1/jobs/{id}/checkpoints", "listCheckpoints", Cluster, {.jobs = get_checkpoints},
     "Lists the job's retained, recent and in-progress checkpoints", {{200, "the checkpoints", kJsonOf<api::CheckpointList>}}},
    {"GET", "/api/v1/jobs/{id}/flow", "getFlow", Cluster, {.jobs = get_flow},
     "Returns the job's plan with the rates and the time breakdown of the last few seconds", {{200, "the flow", kJsonOf<api::FlowInfo>}}},
    {"GET", "/api/v1/jobs/{id}/history", "getHistory", Cluster, {.jobs = get_history},
     "Returns the job's metrics and events of the last hour", {{200, "the history", kJsonOf<api::HistoryInfo>}, {400}},
     {}, {{"from", "the start time in milliseconds since 1970; the default is an hour ago", {}, 0},
     {"vertex", "the vertex whose series are returned; the default is the one in the diagnosis, or else the busiest", {}, 0}}},
    {"GET", "/api/v1/logs", "listRecentLines", Node, {.node = &LogRoutes::recent},
     "Returns the recent log lines of all nodes and their workers", {{200, "the lines", kJsonOf<api::RecentLogInfo>}, {400},
     {503, "this node is stopping", kJsonOf<api::ErrorInfo>}, {504, "the other nodes did not answer in time", kJsonOf<api::ErrorInfo>}},
     {}, {{"lines", "the maximum number of lines from all nodes together; the default is 200", kMostRecentLines}, {"job", "the id of the job whose lines are returned"}}},
    {"GET", "/api/v1/jobs/{id}/logs", "listLogs", Node, {.node = &LogRoutes::of_job},
     "Returns the last log lines of the job's workers on all nodes", {{200, "the lines", kJsonOf<api::LogList>}, {400},
     {503, "this node is stopping", kJsonOf<api::ErrorInfo>}, {504, "the other nodes did not answer in time", kJsonOf<api::ErrorInfo>}},
     {}, {{"lines", "the maximum number of lines per node; the default is 200", kMostLogLines},
     {"attempt", "the attempt to read; the default is the newest on each node, and earlier ones until there are enough lines"}}},
    {"GET", "/api/v1/jobs/{id}/changes", "listChanges", Cluster, {.jobs = get_changes},
     "Lists the job's past and pending changes", {{200, "the changes", kJsonOf<api::ChangeList>}}},
    {"POST", "/api/v1/jobs/{id}/changes", "changeJob", Cluster, {.node = &JobRoutes::change, .jobs = change},
     "Changes a running job; the list of its changes reports the outcome",
     {{200, "the change is done, or the request was a dry run", kJsonOf<api::ChangeInfo>},
     {202, "the change is in progress, or is queued behind another", kJsonOf<api::ChangeInfo>}, {409}}, kJsonOf<api::ChangeRequest>},
    {"POST", "/api/v1/jobs/{id}/withdraw", "withdrawChange", Cluster, {.jobs = withdraw},
     "Cancels a queued or in-progress change, unless the job has already switched to it",
     {{202, "the change, which is about to be undone", kJsonOf<api::ChangeInfo>}, {409}},
     {.type = "application/json", .record = Codec<api::WithdrawRequest>::schema, .required = false}},
    {"POST", "/api/v1/jobs/{id}/tap", "tapJob", Cluster, {.jobs = tap},
     "Samples the rows of a stream; the tap stays open for three seconds after each request",
     {{200, "the rows since the previous request", kJsonOf<api::TapRows>}, {409}}, kJsonOf<api::TapRequest>},
    {"GET", "/api/v1/jobs/{id}/mirrors", "listMirrors", Cluster, {.node = &MirrorRoutes::list},
     "Lists the tables of the job's database mirrors with their states, and the latest verification",
     {{200, "the mirrors", kJsonOf<api::MirrorList>}, {409}}},
    {"POST", "/api/v1/jobs/{id}/mirrors", "commandMirror", Cluster, {.node = &MirrorRoutes::command},
     "Copies, pauses, resumes, skips or verifies tables of a database mirror",
     {{202, "the mirror as it was when it accepted the command", kJsonOf<api::MirrorInfo>}, {409}}, kJsonOf<api::MirrorCommand>},
    {"POST", "/api/v1/jobs/{id}/cancel", "cancelJob", Cluster, {.leader = cancel},
     "Cancels the job without a final checkpoint", {{202, "the job is being cancelled", kJsonOf<api::JobInfo>}, {409}}},
    {"POST", "/api/v1/jobs/{id}/stop", "stopJob", Cluster, {.leader = stop},
     "Stops the job with a final checkpoint", {{202, "the job is stopping", kJsonOf<api::JobInfo>}, {409}}},
    {"POST", "/api/v1/jobs/{id}/start", "startJob", Cluster, {.node = &JobRoutes::start},
     "Starts a stopped, cancelled or failed job from its newest checkpoint", {{200, "the job had never run", kJsonOf<api::ChangeInfo>},
     {202, "the change that starts the job", kJsonOf<api::ChangeInfo>}, {409}}},
    {"POST", "/api/v1/jobs/{id}/savepoint", "savepointJob", Cluster, {.node = &JobRoutes::savepoint, .leader = savepoint},
     "Takes a savepoint and stops the job or keeps it running; for a job that has ended, exports its newest checkpoint",
     {{200, "the job had already ended, and the savepoint was written", kJsonOf<api::JobInfo>},
     {202, "the job is stopping, or with keep_running the savepoint is being taken", kJsonOf<api::JobInfo>}, {409}}, kJsonOf<api::SavepointRequest>},
    {"POST", "/api/v1/query", "query", Node, {.node = &SqlRoutes::query},
     "Runs a SELECT over the materialized views of running jobs", {{200, "the rows", kJsonOf<api::QueryResult>},
     {503, "a view cannot be read now, or this node has reached its limit of concurrent queries; try again", kJsonOf<api::ErrorInfo>, true}},
     kJsonOf<api::QueryRequest>},
    {"POST", kSubscribePath, "subscribe", Node, {.node = &SqlRoutes::subscribe},
     "Streams the rows of a materialized view and then its changes", {{200, "one JSON object per line, without end", {"application/x-ndjson"}},
     {409, "the changes after the position are no longer available", kJsonOf<api::ErrorInfo>},
     {503, "the view cannot be read now, or this node has reached its limit of subscriptions; try again", kJsonOf<api::ErrorInfo>, true}},
     kJsonOf<api::SubscribeRequest>},
    {"POST", "/api/v1/ingest/{source}", "ingestRows", Node, {.node = &IngestRoutes::post},
     "Adds rows to a source, in the source's format, and responds when a complete checkpoint has them",
     {{200, "the rows are durable", kJsonOf<api::IngestResult>},
     {400, "a row is malformed; the error has its position, and no row was taken", kJsonOf<api::ErrorInfo>},
     {409, "the Idempotency-Key was used with another body, or several jobs have the source", kJsonOf<api::ErrorInfo>},
     {429, "the source is paused or under backpressure, and no row was taken", kJsonOf<api::ErrorInfo>, true},
     {503, "the rows may or may not have been taken; try again with the same Idempotency-Key", kJsonOf<api::ErrorInfo>, true}},
     kBytes, {{"job", "the id of the job, if several have a source of this name"}}},
    {"GET", "/api/v1/catalog", "getCatalog", Cluster, {.node = &SqlRoutes::catalog},
     "Lists the stored tables, views, functions and secrets, and the materialized views of jobs", {{200, "the objects", kJsonOf<api::CatalogInfo>}}},
    {"GET", "/api/v1/catalog/code/{sha256}", "getFunctionCode", Cluster, {.node = &SqlRoutes::function_code},
     "Returns a file or directory of a stored function, for a client that plans a script", {{200, "the code", kBytes}}},
    {"POST", "/api/v1/sql/check", "checkScript", Node, {.node = &SqlRoutes::check},
     "Plans a SQL script without running it", {{200, "the script's errors, or its jobs", kJsonOf<api::ScriptInfo>}, kScriptsBusy},
     kJsonOf<api::ScriptRequest>},
    {"POST", "/api/v1/sql/bundles", "packScript", Node, {.node = &SqlRoutes::pack},
     "Plans a SQL script, and stores a bundle for each of its jobs on this node; on request, runs its DDL in Iceberg catalogs",
     {{200, "the script's errors, or its jobs with their bundles", kJsonOf<api::ScriptInfo>}, {500}, kScriptsBusy,
     {507, "this node's disk has no space for the bundles", kJsonOf<api::ErrorInfo>}}, kJsonOf<api::ScriptRequest>},
    {"POST", "/api/v1/sql/previews", "startPreview", Node, {.node = &SqlRoutes::start_preview},
     "Runs a SQL script on this node to preview its first rows; nothing is written, committed or consumed",
     {{200, "the script's errors, or the preview", kJsonOf<api::PreviewInfo>}, kScriptsBusy}, kJsonOf<api::ScriptRequest>},
    {"POST", "/api/v1/sql/previews/{preview}", "readPreview", Node, {.node = &SqlRoutes::read_preview},
     "Returns the next rows of a preview, which is kept for 15 seconds after each request", {{200, "the rows", kJsonOf<api::PreviewInfo>}},
     {.type = "application/json", .record = Codec<api::PreviewRequest>::schema, .required = false}},
    {"DELETE", "/api/v1/sql/previews/{preview}", "endPreview", Node, {.node = &SqlRoutes::end_preview},
     "Ends a preview", {{204, "the preview has ended"}}},
    {"POST", "/api/v1/bundles", "uploadBundle", Node, {.node = &BundleRoutes::upload},
     "Stores a job's shared object on this node", {{201, "the bundle was stored", kJsonOf<api::BundleInfo>}, {500},
     {503, "this node has reached its limit of concurrent uploads; try again", kJsonOf<api::ErrorInfo>, true},
     {507, "this node's disk has no space for the bundle", kJsonOf<api::ErrorInfo>}}, kBytes},
    {"GET", "/api/v1/bundles/{sha256}", "getBundle", Node, {.node = &BundleRoutes::get},
     "Checks whether this node has a bundle", {{200, "the node has the bundle", kJsonOf<api::BundleInfo>}}},
    {"GET", "/api/v1/bundles/{sha256}/description", "describeBundle", Node, {.node = &BundleRoutes::describe},
     "Returns the options and the script of a bundle's job", {{200, "the description", kJsonOf<api::BundleDescription>}, {400}, {500},
     kScriptsBusy}},
    {"GET", kServerPath, "getServer", Probe, {.node = &ServerRoutes::server},
     "Reports whether a token is required and, to an authorized client, the features of this server", {{200, "the server", kJsonOf<api::ServerInfo>}, {403}}},
    {"GET", "/metrics", "getMetrics", Cluster, {.node = &ServerRoutes::metrics},
     "Returns this node's own metrics for Prometheus and, if a leader answers, those of the whole cluster", {{200, "text format 0.0.4", kPlainText}},
     {}, {{"summary", "1 to combine the tasks of each vertex", 1}}},
    {"GET", "/healthz", "getHealth", Probe, {.node = &ServerRoutes::health},
     "Checks whether this node can reach a leader and write its Raft log", {{200, "a leader is reachable", kPlainText}, {503, "no leader is reachable, or the log cannot be written", kPlainText}}},
    {"GET", "/livez", "getLiveness", Probe, {.node = &ServerRoutes::alive},
     "Checks whether this node responds, with or without a leader", {{200, "the node is alive", kPlainText}, {503, "its event loop is blocked", kPlainText}}},
    {"GET", kEntriesPath, "", Internal, {.leader = get_entries}, "Returns the stored entries to a node", {}},
    {"POST", kEntriesPath, "", Internal, {.leader = change_entries}, "Changes stored entries for a node", {}},
    {"POST", kSubmissionCheckPath, "", Internal, {.leader = check_submission}, "Checks a submission for a node", {}},
    {"POST", kDropsPath, "", Internal, {.leader = drop_objects}, "Drops objects of the catalog for a node", {}},
    {"GET", kCatalogLinksPath, "", Internal, {.leader = get_catalog_links}, "Returns the catalog's objects and dependencies to a node", {}},
    {"GET", wire::kViewJobsPath, "listViewJobs", Internal, {.leader = get_view_jobs}, "Lists the jobs whose views can be read", {}},
    {"GET", "/internal/views/{id}", "getViewManifest", Internal, {.leader = get_view_manifest}, "Returns the manifest of a job's views", {}},
    {"GET", kMetricsPath, "", Internal, {.jobs = get_metrics}, "Returns the leader's metrics to the node that serves /metrics", {}},
  };
  // clang-format on
  return routes;
}

RouteMatch find_route(std::string_view method, std::string_view path) {
  RouteMatch found;
  for (const Route& route : route_table()) {
    const auto id = match_path(route.path, path);
    if (!id) continue;
    if (route.method == method) return {&route, &route, *id};
    found.of_path = &route;
    found.methods += (found.methods.empty() ? "" : ", ") + std::string(route.method);
  }
  return found;
}

void answer_admin_call_at(const std::shared_ptr<AdminCall>& call, ClusterControl& control, ProcessingTime now) {
  try {
    const RouteMatch found = find_route(call->method, call->path);
    if (found.of_path == nullptr || !found.of_path->is_for_leader()) return refuse_call(call, http::kNotFound, "there is no such path");
    if (found.route == nullptr) return refuse_call(call, http::kWrongMethod, "the path supports only " + found.methods);
    LeaderJobs jobs(control, now);
    const LeaderCall asked{{call, jobs, found.id}, control, now};
    if (found.route->handlers.jobs != nullptr) found.route->handlers.jobs(asked);
    else found.route->handlers.leader(asked);
  } catch (...) {
    refuse_call(call, http::kOurFault, current_exception_text());
  }
}

}  // namespace weir
