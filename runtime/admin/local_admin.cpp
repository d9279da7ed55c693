// Admin for a job in this process.
#include <weir/admin/admin.hpp>

#include <cerrno>
#include <cstdlib>
#include <mutex>

#include <weir/admin/local_changes.hpp>
#include <weir/base/file_failure.hpp>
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

class LocalAdmin final : public Admin {
 public:
  LocalAdmin(const std::string& name, BuildPipeline build, const LocalJob& options)
      : code_(define_job(name, std::move(build))), place_(options.state_dir) {
    EmbeddedJobOptions job;
    job.threads = options.threads;
    job.checkpoint.interval = options.checkpoint_interval;
    job_.emplace(plan_job(code_, options.options, {.parallelism = options.parallelism}), std::move(job),
                 CheckpointStore::open(place_.path(), {.job = name, .weir_version = kVersion}).or_throw());
    JobPlan plan;
    plan.options = options.options;
    plan.parallelism = options.parallelism;
    plan.checkpoint_interval = options.checkpoint_interval;
    changes_.emplace(*job_, std::move(plan));
  }

  api::ChangeInfo change(const api::ChangeRequest& request) override {
    if (!request.restart) return changes_->carry_out(request, nullptr);
    const std::lock_guard lock(code_mutex_);
    return changes_->carry_out(request, &code_);
  }

  api::ChangeInfo upgrade(const Code& code, api::ChangeRequest request) override {
    const auto* build = std::get_if<BuildPipeline>(&code);
    if (build == nullptr) throw Failure("a job in this process takes its new code as a function, not as a bundle");
    request.restart = true;
    const std::lock_guard lock(code_mutex_);
    JobDefinition next = define_job(code_.name, *build);
    api::ChangeInfo change = changes_->carry_out(request, &next);
    if (change.status == "done") code_ = std::move(next);
    return change;
  }

  std::vector<api::ChangeInfo> changes() override { return changes_->list().changes; }

  void stop() override {
    job_->stop();
    wait();
  }

  void wait() override {
    const auto outcome = job_->wait_for(Duration::max());
    if (outcome->state == JobOutcome::State::Failed) throw Failure(outcome->message);
  }

 private:
  std::mutex code_mutex_;
  JobDefinition code_;  // that runs
  StatePlace place_;
  std::optional<EmbeddedJob> job_;
  std::optional<LocalChanges> changes_;
};

}  // namespace

std::unique_ptr<Admin> Admin::start(const std::string& name, BuildPipeline build, const LocalJob& options) {
  return std::make_unique<LocalAdmin>(name, std::move(build), options);
}

}  // namespace weir
