#include <weir/admin/program_server.hpp>

#include <weir/base/operator_warning.hpp>
#include <weir/node/admin_port.hpp>
#include <weir/node/http_server.hpp>
#include <weir/node/tls_files.hpp>

namespace weir {
namespace {

/// Port 0 is the usual one if that is free, since the commands of `weir` then find the program without --node.
std::unique_ptr<HttpServer> listen_for_program(HttpServerOptions server, const Address& address) {
  if (address.port == 0) {
    server.address = to_text(Address{address.host, kHttpPort});
    if (auto started = HttpServer::start(server)) return std::move(*started);
  }
  server.address = to_text(address);
  return HttpServer::start(std::move(server)).or_throw();
}

class ProgramPort final : public AdminPort {
 public:
  ProgramPort(EmbeddedJob& job, const RunOptions& options, QueryService* queries)
      : admin_(job, {.plan = plan_of(options), .checkpointed = !options.state_dir.empty()}),
        jobs_(job, admin_, options.state_dir),
        server_(job, jobs_, options, queries) {}

  Address address() const override { return server_.address(); }

 private:
  EmbeddedAdmin admin_;
  ProgramJobs jobs_;
  ProgramServer server_;
};

std::unique_ptr<AdminPort> open_port(EmbeddedJob& job, const RunOptions& options, QueryService* queries) {
  return std::make_unique<ProgramPort>(job, options, queries);
}

void check_secrets(const PortSecrets& secrets) {
  if (!secrets.token_file.empty()) read_token(secrets.token_file).or_throw();
  if (const TlsOptions tls{secrets.certificate, secrets.key, secrets.ca}; tls.given()) read_tls_files(tls).or_throw();
}

constexpr AdminPortMaker kAdminPortMaker{check_secrets, open_port};

}  // namespace

JobPlan plan_of(const RunOptions& options) {
  JobPlan plan;
  plan.drop_state = options.plan.drop_state;
  plan.parallelism = options.plan.parallelism;
  plan.checkpoint_interval = options.job.checkpoint.interval;
  plan.adaptive_checkpoints = options.job.checkpoint.adaptive;
  plan.alignment_limit = options.job.alignment_limit;
  return plan;
}

ProgramServer::ProgramServer(EmbeddedJob& job, ProgramJobs& jobs, const RunOptions& options, QueryService* queries)
    : address_(options.admin ? *options.admin : options.dashboard.value()) {
  HttpServerOptions server;
  server.certificate = options.secrets.certificate;
  server.key = options.secrets.key;
  server.ca = options.secrets.ca;
  const auto log_warning = [](const std::string& line) { warn("weir", line); };
  if (!options.secrets.token_file.empty()) server.routes.token = AccessToken::from_file(options.secrets.token_file, log_warning).or_throw();
  server.routes.queries = queries;
  server.routes.ask_tasks = [&job](const wire::ViewQuestion& wanted) { return job.ask_views(wanted); };
  server.routes.features = {"steer", "tap"};
  if (!options.state_dir.empty()) server.routes.features.emplace_back("rescale");
  server.routes.answer_timeout = std::chrono::hours(24);  // a change is answered when it is over
  server.routes.ask = [&jobs](const std::shared_ptr<AdminCall>& call) { jobs.answer(call); };
  server.routes.gather_logs = [&jobs](const std::shared_ptr<LogCall>& call) { call->answer({{jobs.logs(call->job, call->wanted)}, {}}); };
  server_ = listen_for_program(std::move(server), address_);
  address_.port = server_->port();
}

ProgramServer::~ProgramServer() = default;

}  // namespace weir

const weir::AdminPortMaker* weir_admin_port() { return &weir::kAdminPortMaker; }
