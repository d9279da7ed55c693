#include <weir/node/route_access.hpp>

#include <algorithm>

#include <weir/actors/restore_types.hpp>
#include <weir/node/admin_api.hpp>
#include <weir/node/job_owner.hpp>
#include <weir/node/route_table.hpp>
#include <weir/wire/legacy_health.hpp>

namespace weir {
namespace {

// Routes by their names, each between spaces.
constexpr std::string_view kReaderRoutes =
    " getVersion getDescription listNodes listJobs getJob getPlan listTasks listCheckpoints getFlow getHistory getMetrics query subscribe"
    " getCatalog getNodeStatus ";
/// A developer must also own the job or the preview in the path. The handlers of bundles and posted rows check their owners.
constexpr std::string_view kDeveloperRoutes =
    " submitJob forgetJob listLogs listRecentLines listChanges changeJob withdrawChange tapJob cancelJob stopJob startJob savepointJob"
    " ingestRows checkSubmission checkScript packScript startPreview readPreview endPreview uploadBundle getBundle describeBundle"
    " listMirrors commandMirror ";
/// These change neither the cluster nor a job's definition, although their method is not GET. Statements are audited where they run.
constexpr std::string_view kUnauditedRoutes =
    " query subscribe tapJob ingestRows checkSubmission checkScript packScript startPreview readPreview endPreview ";

bool is_route_among(const RouteMatch& found, std::string_view names) {
  return found.route != nullptr && names.find(" " + std::string(found.route->name) + " ") != std::string_view::npos;
}

api::JobInfo redacted_job(api::JobInfo job, const Principal& principal) {
  if (principal.owns(owner_in(job.options))) return job;
  std::erase_if(job.options, [](const auto& option) { return option.first != kOwnerOption; });
  job.live_options.reset();
  job.last_lines.clear();
  return job;
}

template <class T>
T answered_record(const HttpAnswer& answer) {
  return api::from_json<T>(answer.body).or_throw();
}

/// Returns what the path of a successful request does not say, or nothing for a dry run.
std::optional<std::string> audit_details(const RouteMatch& found, const HttpAnswer& answer) {
  if (is_route_among(found, " commandMirror ")) return std::nullopt;  // the handler has the command
  if (is_route_among(found, " changeJob startJob withdrawChange ")) {
    const auto change = answered_record<api::ChangeInfo>(answer);
    return change.id == 0 ? std::nullopt : std::optional(": change " + std::to_string(change.id) + ", " + change.what);
  }
  if (is_route_among(found, " submitJob ")) {
    const auto job = answered_record<api::JobInfo>(answer);
    return ": job " + std::to_string(job.id) + " '" + job.name + "' from bundle " + job.bundle;
  }
  if (is_route_among(found, " savepointJob ")) {
    const auto job = answered_record<api::JobInfo>(answer);
    return ": " + job.savepoint.value_or(job.live_savepoint.value_or(api::LiveSavepointInfo()).directory);
  }
  if (is_route_among(found, " restoreCluster ")) {
    const auto restore = answered_record<api::RestoreInfo>(answer);
    return restore.outcome == "planned"
               ? std::nullopt
               : std::optional(": backup " + restore.backup + " from " + restore.directory + ", " + restore.outcome);
  }
  if (is_route_among(found, " createToken ")) {
    const auto token = answered_record<api::TokenInfo>(answer);
    return ": token '" + token.name + "' with the role " + token.role;
  }
  return is_route_among(found, " uploadBundle ") ? ": bundle " + answered_record<api::BundleInfo>(answer).bundle : "";
}

std::optional<HttpAnswer> deny_job(const HttpCall& call, std::uint64_t job, ClusterCalls& cluster) {
  if (call.principal.is_admin()) return std::nullopt;
  HttpAnswer answer = cluster.ask({.method = "GET", .path = "/api/v1/jobs/" + std::to_string(job), .socket = call.socket});
  if (answer.status != http::kOk) return answer;
  const auto owned = check_owner(call.principal, owner_in(answered_record<api::JobInfo>(answer).options), "job " + std::to_string(job));
  return owned ? std::nullopt : std::optional(forbidden(owned.error()));
}

}  // namespace

std::optional<HttpAnswer> deny_route(const HttpCall& call, const RouteMatch& found, ClusterCalls& cluster) {
  const Principal& principal = call.principal;
  const bool is_public = found.of_path != nullptr && found.of_path->scope == Route::Scope::Probe;
  if (principal.is_admin() || is_public || is_route_among(found, kReaderRoutes)) return std::nullopt;
  const AccessRole needed = is_route_among(found, kDeveloperRoutes) ? AccessRole::Developer : AccessRole::Admin;
  if (const auto allowed = principal.require(needed, "this request"); !allowed) return forbidden(allowed.error());
  if (found.route->path.find("{id}") != std::string_view::npos) return deny_job(call, found.id, cluster);
  if (is_route_among(found, " listRecentLines ")) {
    const auto job = call.query.count("job") == 1 ? parse_job_id(call.query.find("job")->second) : std::nullopt;
    if (job) return deny_job(call, *job, cluster);
    return forbidden(principal.require(AccessRole::Admin, "reading the logs of all jobs and nodes").error());
  }
  if (found.route->path.ends_with("{preview}")) {  // the id of a developer's preview ends with "-" and its name
    const std::string id = last_segment(call.path);
    const std::size_t dash = id.find('-');
    if (const auto owned = check_owner(principal, dash == std::string::npos ? "" : id.substr(dash + 1), "the preview"); !owned)
      return forbidden(owned.error());
  }
  return std::nullopt;
}

HttpAnswer redacted_answer(HttpAnswer answer, const HttpCall& call, const RouteMatch& found, ClusterCalls& cluster) {
  if (call.principal.is_admin() || answer.status != http::kOk) return answer;
  if (is_route_among(found, " getJob ")) return http_json(redacted_job(answered_record<api::JobInfo>(answer), call.principal));
  if (is_route_among(found, " listJobs ")) {
    auto list = answered_record<api::JobList>(answer);
    for (api::JobInfo& job : list.jobs) job = redacted_job(std::move(job), call.principal);
    return http_json(list);
  }
  if (!is_route_among(found, " getHistory ") || !deny_job(call, found.id, cluster)) return answer;
  auto history = answered_record<api::HistoryInfo>(answer);
  for (api::EventInfo& event : history.events) event.text = wire::legacy::public_text_of(event);
  return http_json(history);
}

void audit_request(const HttpCall& call, const RouteMatch& found, const HttpAnswer& answer) {
  if (!call.principal.log || call.method == "GET" || call.method == "HEAD" || is_route_among(found, kUnauditedRoutes)) return;
  const std::string request = call.method + " " + call.path;
  if (answer.status == http::kNoAnswer) return call.principal.audit(request + ": the outcome is unknown");
  if (answer.status >= http::kBadRequest) return;
  if (const auto details = audit_details(found, answer)) call.principal.audit(request + *details);
}

}  // namespace weir
