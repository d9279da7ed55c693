#include <weir/node/ingest_routes.hpp>

#include <algorithm>
#include <random>
#include <thread>

#include <weir/dataflow/ingest_target.hpp>
#include <weir/node/admin_api.hpp>
#include <weir/node/job_owner.hpp>
#include <weir/node/query_types.hpp>
#include <weir/node/route_access.hpp>
#include <weir/wire/message.hpp>

namespace weir {
namespace {

constexpr std::chrono::seconds kIngestTimeout{30};      // most restarts take less, and most proxies wait longer
constexpr std::chrono::milliseconds kIngestPause{200};  // between attempts
constexpr std::chrono::seconds kIngestRetryAfter{1};

Result<std::string> encoded_ingest_request(const HttpCall& call) {
  std::random_device random;
  IngestRequest request{.delivery = std::uniform_int_distribution<std::uint64_t>()(random), .key = call.head.idempotency_key};
  auto body = whole_body(call);
  if (!body) return body.error();
  request.body = std::move(*body);
  return wire::encode(request);
}

bool may_have_source(const api::PlanInfo& plan, const std::string& name) {
  const auto is_it = [&](const api::OperatorInfo& op) { return op.kind == "source" && op.name == name; };
  return plan.vertices.empty() ||
         std::ranges::any_of(plan.vertices, [&](const api::VertexInfo& vertex) { return std::ranges::any_of(vertex.operators, is_it); });
}

}  // namespace

struct IngestRoutes::Delivery {
  const HttpCall& call;
  std::string source;
  std::uint64_t job = 0;     // 0: any
  std::string request = {};  // encoded; empty until it is first forwarded

  std::string address() const { return std::string(kIngestPrefix) + source; }
  bool allows(std::uint64_t id) const { return job == 0 || job == id; }
  bool may_reach(const std::string& owner) const {
    return call.principal.owns(owner) && (job != 0 || owner.empty() || !call.principal.is_admin());
  }
  HttpAnswer foreign(std::uint64_t id, const std::string& owner) const {
    if (const auto owned = check_owner(call.principal, owner, "job " + std::to_string(id)); !owned) return forbidden(owned.error());
    return http_error(http::kConflict, "the source '" + source + "' belongs to the developer '" + owner +
                                           "'; to post to it, add ?job=" + std::to_string(id));
  }
  HttpAnswer unavailable() const {
    return try_again(request.empty() ? "the source '" + source + "' cannot be reached now, and no row was taken; try again"
                                     : "the source '" + source +
                                           "' has not confirmed the rows, but may have taken them; try again with the same Idempotency-Key",
                     kIngestRetryAfter);
  }
};

HttpAnswer IngestRoutes::post(const HttpCall& call) {
  Delivery delivery{call, last_segment(call.path)};
  for (const auto& [name, text] : call.query) {
    delivery.job = name == "job" && call.query.size() == 1 ? parse_job_id(text).value_or(0) : 0;
    if (delivery.job == 0) return http_error(http::kBadRequest, "the path accepts only the query parameter job, with the id of a job");
  }
  if (!options_.ask_tasks) return http_error(http::kNotFound, "this server accepts no rows");
  const auto deadline = std::chrono::steady_clock::now() + kIngestTimeout;
  do {
    if (auto answer = try_to_deliver(delivery)) return *std::move(answer);
    std::this_thread::sleep_for(kIngestPause);
  } while (std::chrono::steady_clock::now() < deadline && !cluster_.is_abandoned(call.socket));
  return delivery.unavailable();
}

/// Empty if another attempt may succeed.
std::optional<HttpAnswer> IngestRoutes::try_to_deliver(Delivery& delivery) {
  const std::vector<wire::TaskViews> answered = options_.ask_tasks({.view = delivery.address()});
  const wire::TaskViews* target = nullptr;
  std::optional<HttpAnswer> refusal;
  for (const wire::TaskViews& task : answered) {
    if (!task.has_page || !delivery.allows(task.job)) continue;
    const std::optional<std::string> owner = owner_of(task.job);
    if (!owner) return std::nullopt;
    if (!delivery.may_reach(*owner)) {
      refusal = delivery.foreign(task.job, *owner);
      continue;
    }
    if (target != nullptr && target->job != task.job)
      return http_error(http::kConflict, "several jobs have a source '" + delivery.source + "'; choose one with ?job=" +
                                             std::to_string(target->job) + " or ?job=" + std::to_string(task.job));
    if (target == nullptr || task.attempt > target->attempt) target = &task;
  }
  if (target != nullptr) return forward(delivery, *target);
  if (may_appear(delivery, answered)) return std::nullopt;
  if (!delivery.request.empty()) return delivery.unavailable();
  if (refusal) return refusal;
  return http_error(http::kNotFound, "no running job has a source '" + delivery.source + "' that accepts rows by POST");
}

std::optional<HttpAnswer> IngestRoutes::forward(Delivery& delivery, const wire::TaskViews& task) const {
  if (delivery.request.empty()) {
    if (delivery.call.head.body_bytes > task.next)
      return http_error(http::kTooLarge, "the body exceeds the source's limit of " + std::to_string(task.next) + " bytes; send fewer rows");
    auto request = encoded_ingest_request(delivery.call);
    if (!request) return bad_request(request.error());
    delivery.request = std::move(*request);
    delivery.job = task.job;  // no other job would recognize the request
  }
  const std::vector<wire::TaskViews> replies = options_.ask_tasks({.node = task.node,
                                                                   .job = task.job,
                                                                   .attempt = task.attempt,
                                                                   .task = task.task,
                                                                   .view = delivery.address(),
                                                                   .filter = delivery.request});
  if (replies.empty() || !replies.front().has_page) return std::nullopt;
  const auto reply = wire::decode<IngestReply>(replies.front().rows).or_throw();
  if (reply.status == http::kOk) return http_json(api::IngestResult{reply.rows, reply.duplicate});
  HttpAnswer refusal = http_error(reply.status, reply.error);
  if (reply.status == http::kTooManyRequests) refusal.retry_after = kIngestRetryAfter;
  return refusal;
}

std::optional<std::string> IngestRoutes::owner_of(std::uint64_t job) {
  constexpr std::size_t kMostCachedOwners = 4096;  // more jobs than a cluster runs at once
  if (options_.entries == nullptr || options_.token.empty()) return "";
  if (const std::scoped_lock lock(owners_mutex_); owners_.contains(job)) return owners_.at(job);
  const HttpAnswer answer =
      cluster_.ask({.method = "GET", .path = "/api/v1/jobs/" + std::to_string(job), .timeout = options_.health_timeout});
  if (answer.status != http::kOk) return std::nullopt;
  const auto info = api::from_json<api::JobInfo>(answer.body).or_throw();
  const std::scoped_lock lock(owners_mutex_);
  if (owners_.size() >= kMostCachedOwners) owners_.clear();
  return owners_[job] = owner_in(info.options);
}

/// Whether a job that has not answered may have the source. Clients do not retry after 404, so any doubt counts.
bool IngestRoutes::may_appear(const Delivery& delivery, const std::vector<wire::TaskViews>& answered) {
  const auto get = [&](const std::string& path) {
    return cluster_.ask({.method = "GET", .path = path, .timeout = options_.health_timeout});
  };
  const HttpAnswer listing = get("/api/v1/jobs");
  const auto list = api::from_json<api::JobList>(listing.body, api::UnknownFields::Ignore);
  if (listing.status != http::kOk || !list) return true;
  return std::ranges::any_of(list->jobs, [&](const api::JobInfo& job) {
    if (job.ended_ms || !delivery.allows(job.id) || std::ranges::count(answered, job.id, &wire::TaskViews::job) > 0) return false;
    if (!options_.token.empty() && !delivery.may_reach(owner_in(job.options))) return false;
    const auto plan =
        api::from_json<api::PlanInfo>(get("/api/v1/jobs/" + std::to_string(job.id) + "/plan").body, api::UnknownFields::Ignore);
    return !plan || may_have_source(*plan, delivery.source);
  });
}

}  // namespace weir
