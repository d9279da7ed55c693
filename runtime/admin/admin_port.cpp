// A program answers as a cluster does that has one job, number 1: the part of the HTTP API that shows and changes it.
#include <weir/node/admin_port.hpp>

#include <weir/admin/local_changes.hpp>
#include <weir/base/http_status.hpp>
#include <weir/base/version.hpp>
#include <weir/node/http_server.hpp>
#include <weir/node/job_view.hpp>

namespace weir {
namespace {

JobPlan plan_of(const RunOptions& options) {
  JobPlan plan;
  plan.drop_state = options.plan.drop_state;
  plan.parallelism = options.plan.parallelism;
  plan.checkpoint_interval = options.job.checkpoint.interval;
  plan.alignment_limit = options.job.alignment_limit;
  return plan;
}

class ProgramPort final : public AdminPort {
 public:
  ProgramPort(EmbeddedJob& job, const RunOptions& options) : changes_(job, plan_of(options)) {
    HttpServerOptions server;
    server.address = to_text(options.admin.value());
    server.routes.ask = [this](const std::shared_ptr<AdminCall>& call) {
      HttpAnswer found = answer(*call);
      call->answer(found.status, std::move(found.body));
    };
    server_ = HttpServer::start(std::move(server)).or_throw();
  }

 private:
  HttpAnswer answer(const AdminCall& call) {
    const std::string asked = call.method + " " + call.path;
    if (asked == "GET /api/v1/version") return {http::kOk, api::to_json(api::VersionInfo{kVersion})};
    if (asked == "GET /api/v1/jobs") return {http::kOk, api::to_json(api::JobList{{changes_.info()}})};
    if (asked == "GET /api/v1/jobs/1") return {http::kOk, api::to_json(changes_.info())};
    if (asked == "GET /api/v1/jobs/1/changes") return {http::kOk, api::to_json(changes_.list())};
    if (asked == "POST /api/v1/jobs/1/changes") return change(call.body);
    const LiveJob live = changes_.live();
    if (asked == "GET /api/v1/jobs/1/plan") return {http::kOk, api::to_json(plan_info(&live))};
    if (asked == "GET /api/v1/jobs/1/tasks") return {http::kOk, api::to_json(task_list(&live))};
    if (asked == "GET /api/v1/jobs/1/checkpoints") return {http::kOk, api::to_json(checkpoint_list(changes_.record(), &live))};
    return http_error(http::kNotFound,
                      "this is the program of job 1, not a node: it takes jobs, job, changes, rescale, set, pause, resume, limit, tune, "
                      "attach and detach, and stops on Ctrl-C");
  }

  HttpAnswer change(const std::string& body) {
    const auto request = api::from_json<api::ChangeRequest>(body, api::UnknownFields::Refuse);
    if (!request) return http_error(http::kBadRequest, request.error().message);
    try {
      return {request->dry_run ? http::kOk : http::kAccepted, api::to_json(changes_.carry_out(*request, nullptr))};
    } catch (const Failure& refusal) {
      return http_error(http::kConflict, refusal.what());
    }
  }

  LocalChanges changes_;
  std::unique_ptr<HttpServer> server_;
};

std::unique_ptr<AdminPort> open_port(EmbeddedJob& job, const RunOptions& options) { return std::make_unique<ProgramPort>(job, options); }

}  // namespace
}  // namespace weir

weir::OpenAdminPort weir_admin_port() { return weir::open_port; }
