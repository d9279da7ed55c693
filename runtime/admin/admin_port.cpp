// A program answers as a cluster does that has one job, number 1: the part of the HTTP API that shows and changes it.
#include <weir/node/admin_port.hpp>

#include <weir/admin/local_changes.hpp>
#include <weir/node/http_server.hpp>
#include <weir/node/job_view.hpp>
#include <weir/node/route_table.hpp>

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

class ProgramJob final : public JobHost {
 public:
  explicit ProgramJob(LocalChanges& changes) : changes_(changes), record_(changes.record()), live_(changes.live()) {}
  api::JobList jobs() const override { return {{changes_.info()}}; }
  const JobRecord* record(JobId job) const override { return job == record_.id ? &record_ : nullptr; }
  const LiveJob* live(JobId) const override { return &live_; }
  api::JobInfo info(JobId) const override { return changes_.info(); }
  api::TaskList tasks(JobId) const override { return task_list(&live_); }
  void change(const JobsCall& asked, const api::ChangeRequest& request) override {
    try {
      answer_call(asked, changes_.carry_out(request, nullptr), request.dry_run ? http::kOk : http::kAccepted);
    } catch (const Failure& refusal) {
      refuse_call(asked.call, http::kConflict, refusal.what());
    }
  }

 private:
  LocalChanges& changes_;
  const JobRecord record_;
  const LiveJob live_;
};

class ProgramPort final : public AdminPort {
 public:
  ProgramPort(EmbeddedJob& job, const RunOptions& options) : changes_(job, plan_of(options)) {
    HttpServerOptions server;
    server.address = to_text(options.admin.value());
    server.routes.ask = [this](const std::shared_ptr<AdminCall>& call) { answer(call); };
    server_ = HttpServer::start(std::move(server)).or_throw();
  }

 private:
  void answer(const std::shared_ptr<AdminCall>& call) {
    const RouteMatch found = find_route(call->method, call->path);
    ProgramJob job(changes_);
    const bool served = found.route != nullptr && found.route->handlers.jobs != nullptr && found.id <= 1;
    if (served) return found.route->handlers.jobs({call, job, found.id});
    refuse_call(call, http::kNotFound,
                "this is the program of job 1, not a node: it takes jobs, job, changes, rescale, set, pause, resume, limit, tune, "
                "attach and detach, and stops on Ctrl-C");
  }

  LocalChanges changes_;
  std::unique_ptr<HttpServer> server_;
};

std::unique_ptr<AdminPort> open_port(EmbeddedJob& job, const RunOptions& options) { return std::make_unique<ProgramPort>(job, options); }

}  // namespace
}  // namespace weir

weir::OpenAdminPort weir_admin_port() { return weir::open_port; }
