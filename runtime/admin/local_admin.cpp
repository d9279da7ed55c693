// Admin for a job in this process. Requests are checked as a cluster's leader does it; the job's actor carries them out.
#include <weir/admin/admin.hpp>

#include <cerrno>
#include <cstdlib>
#include <mutex>

#include <weir/actors/embedded_job.hpp>
#include <weir/base/file_failure.hpp>
#include <weir/base/version.hpp>
#include <weir/node/branches.hpp>
#include <weir/node/job_changes.hpp>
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

PlanOptions options_of(const JobPlan& plan) { return {plan.parallelism, kDefaultKeyGroups, plan.drop_state, plan.operators}; }

class LocalAdmin final : public Admin {
 public:
  LocalAdmin(const std::string& name, BuildPipeline build, const LocalJob& options) : build_(std::move(build)), place_(options.state_dir) {
    record_.spec.name = name;
    record_.plan.options = options.options;
    record_.plan.parallelism = options.parallelism;
    record_.plan.checkpoint_interval = options.checkpoint_interval;
    first_ = built(build_, record_.plan);
    live_.shape = JobShape::of(first_);
    EmbeddedJobOptions job;
    job.threads = options.threads;
    job.checkpoint.interval = options.checkpoint_interval;
    job_.emplace(first_, std::move(job), CheckpointStore::open(place_.path(), {.job = name, .weir_version = kVersion}).or_throw());
  }

  api::ChangeInfo change(const api::ChangeRequest& request) override { return carry_out(request, build_); }

  api::ChangeInfo upgrade(const Code& code, api::ChangeRequest request) override {
    const auto* build = std::get_if<BuildPipeline>(&code);
    if (build == nullptr) throw Failure("a job in this process takes its new code as a function, not as a bundle");
    request.restart = true;
    return carry_out(request, *build);
  }

  std::vector<api::ChangeInfo> changes() override {
    const std::lock_guard lock(mutex_);
    return change_list(record_, nullptr).changes;
  }

  void stop() override {
    job_->stop();
    wait();
  }

  void wait() override {
    const auto outcome = job_->wait_for(Duration::max());
    if (outcome->state == JobOutcome::State::Failed) throw Failure(outcome->message);
  }

 private:
  Plan built(const BuildPipeline& build, const JobPlan& plan) const {
    JobDefinition job;
    job.name = record_.spec.name;
    job.build = [&](const Options& options) {
      Pipeline pipeline(record_.spec.name);
      build(pipeline, options);
      return std::move(pipeline.graph());
    };
    return plan_job(job, plan.options, options_of(plan));
  }

  api::ChangeInfo carry_out(const api::ChangeRequest& request, const BuildPipeline& build) {
    std::unique_lock lock(mutex_, std::try_to_lock);
    if (!lock && request.alone) throw Failure("another change is not over yet");
    if (!lock) lock.lock();
    if (job_->wait_for(Duration(0))) throw Failure("job '" + record_.spec.name + "' has ended");
    if (!request.moves.empty() || request.rebalance || request.bundle || request.spread_keys || request.autoscale || request.shadow_ms) {
      throw Failure("moves, rebalancing, bundles, autoscaling and shadows need a cluster; one node is enough: weir node");
    }
    const command::ChangeJob change = change_of(request, record_, live_).or_throw();
    const JobPlan wanted = after(record_.plan, change.step);
    const bool upgrades = change.step.is_upgrade();
    Plan first = upgrades ? built(build, wanted) : first_;
    Plan plan = replanned(first, options_of(wanted), wanted.branches);
    JobShape shape = JobShape::of(plan);
    EndedChange ended;
    ended.what = &build == &build_ ? change.what : "new code";
    ended.asked_ms = SystemClock().now().ms;
    if (request.dry_run) return {.what = ended.what, .status = "possible", .message = "", .asked_ms = ended.asked_ms, .nodes = {}};
    const Result<Replanned> done =
        change.step.is_live() ? Replanned{} : job_->replan(std::move(plan), upgrades ? PlanCode::New : PlanCode::Same);
    if (done) {
      record_.plan = wanted;
      first_ = std::move(first);
      build_ = build;
      live_.shape = std::move(shape);
      job_->steer({wanted.options, wanted.rates(), static_cast<std::uint64_t>(wanted.alignment_limit.count())}, wanted.checkpoint_interval);
    }
    return note(std::move(ended), done);
  }

  api::ChangeInfo note(EndedChange ended, const Result<Replanned>& done) {
    ended.id = record_.changes.empty() ? 1 : record_.changes.front().id + 1;
    ended.ended_ms = SystemClock().now().ms;
    if (done) std::tie(ended.pause_ms, ended.moved_bytes) = std::pair(done->pause.count(), done->moved_bytes);
    else ended.undone = done.error().message;
    record_.changes.insert(record_.changes.begin(), std::move(ended));
    record_.changes.resize(std::min(record_.changes.size(), kMostChanges));
    return change_list(record_, nullptr).changes.front();
  }

  std::mutex mutex_;  // one change at a time
  BuildPipeline build_;
  JobRecord record_;
  LiveJob live_;
  Plan first_;  // of the code that runs, without branches
  StatePlace place_;
  std::optional<EmbeddedJob> job_;
};

}  // namespace

std::unique_ptr<Admin> Admin::start(const std::string& name, BuildPipeline build, const LocalJob& options) {
  return std::make_unique<LocalAdmin>(name, std::move(build), options);
}

}  // namespace weir
