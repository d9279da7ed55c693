// Admin for a job in this process.
#include <weir/admin/admin.hpp>

#include <cerrno>
#include <cstdlib>
#include <optional>

#include <weir/admin/admin_client.hpp>
#include <weir/admin/local_changes.hpp>
#include <weir/base/file_failure.hpp>
#include <weir/base/operator_warning.hpp>
#include <weir/base/text.hpp>
#include <weir/base/version.hpp>
#include <weir/node/job_plan.hpp>

namespace weir {
namespace {

/// Where checkpoints are kept; a temporary one goes with this.
class StatePlace {
 public:
  explicit StatePlace(const std::filesystem::path& given) : temporary_(given.empty()), path_(given) {
    if (!temporary_) return;
    path_ = std::filesystem::temp_directory_path() / "weir-state-XXXXXX";
    if (::mkdtemp(path_.data()) == nullptr) throw_file_failure("write", path_, errno);
  }
  ~StatePlace() {
    std::error_code ignored;  // it is left to whoever cleans there
    if (temporary_) std::filesystem::remove_all(path_, ignored);
  }
  StatePlace(const StatePlace&) = delete;
  StatePlace& operator=(const StatePlace&) = delete;

  const std::string& path() const { return path_; }

 private:
  bool temporary_;
  std::string path_;
};

using WarningHandler = std::function<void(const std::string&)>;

/// An exception must not reach the job's actor, so the warning goes to standard error if the callback throws.
WarningHandler warning_handler(const std::string& job, const LocalJob& options) {
  return [job, callback = options.on_warning](const std::string& text) {
    if (!callback) return warn(job, text);
    try {
      callback(text);
    } catch (...) {
      warn(job, text);
    }
  };
}

EmbeddedJobOptions job_options_of(const LocalJob& options, const WarningHandler& on_warning) {
  EmbeddedJobOptions job;
  job.warn = on_warning;
  job.ended = [on_warning](const JobOutcome& outcome) {
    if (outcome.state == JobOutcome::State::Failed) on_warning("the job has failed: " + outcome.message);
  };
  job.threads = options.threads;
  job.checkpoint.interval = options.checkpoint_interval;
  return job;
}

class LocalAdmin final : public AdminClient {
 public:
  LocalAdmin(caf::actor_system* system, JobDefinition code, const LocalJob& options)
      : name_(code.name),
        warn_(warning_handler(name_, options)),
        stop_timeout_(options.stop_timeout),
        place_(options.state_dir),
        job_(std::in_place, plan_job(code, options.options, {.parallelism = options.parallelism}), job_options_of(options, warn_),
             CheckpointStore::open(place_.path(), {.job = name_, .weir_version = kVersion}).or_throw()) {
    JobPlan plan;
    plan.options = options.options;
    plan.parallelism = options.parallelism;
    plan.checkpoint_interval = options.checkpoint_interval;
    admin_ =
        std::make_unique<EmbeddedAdmin>(*job_, LocalChangesOptions{plan, std::make_shared<const JobDefinition>(std::move(code)), system});
  }

  /// The job ends before its code, which the admin actor's host keeps: tasks may refer to what the code has captured.
  ~LocalAdmin() override {
    admin_->runtime().stop();
    if (stop_timeout_ > Duration(0)) {
      job_->stop();
      if (!job_->wait_for(stop_timeout_))
        warn_("the job is cancelled without a last checkpoint, since it has not stopped within " + to_text(stop_timeout_));
    }
    job_.reset();
  }

  std::string upload(const Code& code) override {
    const auto* build = std::get_if<BuildPipeline>(&code);
    if (build == nullptr) throw Failure("upgrading a job in this process requires a function, not a bundle");
    return admin_->changes().keep_code(define_job(name_, *build));
  }

  void stop() override {
    job_->stop();
    wait();
  }

  void wait() override {
    const auto outcome = job_->wait_for(Duration::max());
    if (outcome->state == JobOutcome::State::Failed) throw Failure(outcome->message, outcome->details);
  }

  Status status() override {
    using enum Status::State;
    const auto outcome = job_->wait_for(Duration(0));
    const std::uint64_t restarts = job_->board().restarts;
    if (!outcome) return {Running, restarts};
    if (outcome->state == JobOutcome::State::Failed) return {Failed, restarts, outcome->message};
    return {outcome->state == JobOutcome::State::Finished ? Finished : Stopped, restarts};
  }

 private:
  AdminRuntime& runtime() const override { return admin_->runtime(); }
  void release(const std::string& code) override { admin_->changes().drop_code(code); }

  std::string name_;
  WarningHandler warn_;
  Duration stop_timeout_;
  StatePlace place_;
  std::optional<EmbeddedJob> job_;
  std::unique_ptr<EmbeddedAdmin> admin_;
};

}  // namespace

std::unique_ptr<Admin> Admin::start(const std::string& name, BuildPipeline build, const LocalJob& options) {
  return std::make_unique<LocalAdmin>(nullptr, define_job(name, std::move(build)), options);
}

std::unique_ptr<AdministeredJob> AdministeredJob::start(caf::actor_system& system, const std::string& name, BuildPipeline build,
                                                        const LocalJob& options) {
  return std::make_unique<LocalAdmin>(&system, define_job(name, std::move(build)), options);
}

}  // namespace weir
