#include <weir/actors/embedded_job.hpp>

#include <algorithm>
#include <future>
#include <mutex>
#include <system_error>
#include <thread>
#include <vector>

#include <malloc.h>

#include <caf/all.hpp>

#include <weir/actors/embedded_change.hpp>
#include <weir/actors/embedded_views.hpp>
#include <weir/actors/job_actor.hpp>
#include <weir/actors/job_listeners.hpp>
#include <weir/actors/messages.hpp>
#include <weir/actors/scheduler.hpp>
#include <weir/actors/writer_actor.hpp>
#include <weir/base/warning_route.hpp>

namespace weir {
namespace {

/// Batches are large and short-lived: without these, glibc maps and unmaps memory for every one of them.
void tune_allocator() {
  static std::once_flag once;
  std::call_once(once, [] {
    mallopt(M_MMAP_THRESHOLD, 32 << 20);
    mallopt(M_TRIM_THRESHOLD, 256 << 20);
    mallopt(M_TOP_PAD, 64 << 20);
  });
}

/// Where the system refuses a thread, CAF ends the process without a word: so as many are asked for beforehand.
void require_threads(std::uint32_t workers) {
  constexpr std::uint32_t kOthers = 8;  // CAF's own, the checkpoint writer's, and some for user code
  std::promise<void> over;
  const auto ended = over.get_future().share();
  std::vector<std::thread> started;
  std::string refusal;
  try {
    while (started.size() < workers + kOthers) started.emplace_back([ended] { ended.wait(); });
  } catch (const std::system_error& error) {
    refusal = error.code().message();
  }
  over.set_value();
  for (std::thread& thread : started) thread.join();
  if (refusal.empty()) return;
  throw Failure("cannot start " + std::to_string(workers + kOthers) + " threads: " + refusal + " after " + std::to_string(started.size()) +
                "; raise the process and memory limits (ulimit -u, -v) or lower --threads");
}

class JoinWarningRoute final : public caf::thread_hook {
 public:
  explicit JoinWarningRoute(const WarningRoute& route) : route_(route) {}
  void init(caf::actor_system&) override {}
  void thread_started() override { route_.join(); }
  void thread_terminates() override {}

 private:
  const WarningRoute& route_;
};

std::string reason_for_end(const JobOutcome& outcome) {
  if (outcome.state == JobOutcome::State::Failed) return "the job has failed: " + outcome.message;
  return outcome.state == JobOutcome::State::Finished ? "the job has finished" : "the job was stopped";
}

caf::actor_system_config make_config(std::uint32_t threads, const WarningRoute* warnings) {
  caf::actor_system_config config;
  if (threads == 0) threads = std::max(1U, std::thread::hardware_concurrency());
  require_threads(threads);
  config.set("scheduler.max-threads", static_cast<std::size_t>(threads));
  config.set("scheduler.max-throughput", std::size_t{32});  // messages before another actor gets its turn
  use_run_queue(config);
  if (warnings != nullptr) config.add_thread_hook<JoinWarningRoute>(*warnings);
  return config;
}

}  // namespace

struct EmbeddedJob::Parts {
  Parts(Plan planned, const EmbeddedJobOptions& options)
      : plan(std::make_shared<const Plan>(std::move(planned))),
        board(std::make_shared<JobBoard>(plan->tasks.size())),
        state_backend(options.state),
        uploader(options.uploader),
        publish_after(options.publish_after),
        listeners(options.warn),
        warnings(options.is_guest ? std::make_unique<WarningRoute>(options.warn) : nullptr),
        config(make_config(options.threads, warnings.get())),
        system(config) {}

  std::shared_ptr<const Plan> plan;
  std::shared_ptr<JobBoard> board;
  StateBackend state_backend;
  std::shared_ptr<CheckpointUploader> uploader;
  PublishAfter publish_after;
  std::mutex tasks_mutex;
  PlannedTasks tasks{plan, board};
  SystemClock clock;
  std::promise<JobOutcome> ended;
  std::shared_future<JobOutcome> outcome = ended.get_future();
  JobListeners listeners;
  std::unique_ptr<WarningRoute> warnings;
  caf::actor_system_config config;
  caf::actor_system system;  // its destructor waits for every actor, so it goes first
  caf::actor writer;
  caf::actor job;
};

EmbeddedJob::EmbeddedJob(Plan plan, EmbeddedJobOptions options, std::unique_ptr<CheckpointStore> store) {
  if (!options.is_guest) tune_allocator();
  parts_ = std::make_unique<Parts>(std::move(plan), options);
  Parts& parts = *parts_;
  parts.listeners.start(parts.plan->graph);
  const std::shared_ptr<CheckpointStore> shared_store = std::move(store);  // owned by the writer and the uploader
  if (shared_store) {
    WriterOptions writer{shared_store, parts.plan.get(), options.retained, parts.uploader.get(), options.storage};
    parts.writer = parts.system.spawn<caf::detached>(writer_actor, std::move(writer));
  }
  JobActorOptions job;
  job.plan = parts.plan;
  job.job = std::move(options);
  job.board = parts.board;
  job.clock = &parts.clock;
  job.writer = parts.writer;
  job.began = [&parts](PlannedTasks tasks) {
    const std::lock_guard lock(parts.tasks_mutex);
    notify_removed_listeners(parts.tasks.plan->graph, tasks.plan->graph);
    parts.tasks = std::move(tasks);
  };
  job.ended = [&parts, ended = job.job.ended](JobOutcome outcome) {
    if (ended) ended(outcome);
    parts.listeners.end(reason_for_end(outcome));
    parts.ended.set_value(std::move(outcome));
  };
  parts.job = parts.system.spawn(job_actor, std::move(job));
  if (parts.uploader) parts.uploader->start(shared_store, [&parts](UploaderEvent event) { caf::anon_send(parts.job, std::move(event)); });
  caf::anon_send(parts.job, message::StartJob{});
}

EmbeddedJob::~EmbeddedJob() {
  if (parts_->uploader) parts_->uploader->stop();
  caf::anon_send(parts_->job, message::Quit{});
  if (parts_->writer) caf::anon_send_exit(parts_->writer, caf::exit_reason::user_shutdown);
}

const JobBoard& EmbeddedJob::board() const { return *parts_->board; }
const Plan& EmbeddedJob::plan() const { return *parts_->plan; }
const StateBackend& EmbeddedJob::state_backend() const { return parts_->state_backend; }

std::optional<UploadStatus> EmbeddedJob::upload_status() const {
  if (!parts_->uploader) return std::nullopt;
  const UploaderStatus status = parts_->uploader->status();
  return UploadStatus{parts_->uploader->url(), parts_->publish_after, status.checkpoint,
                      status.behind_since_ms,  status.bytes,          status.error};
}

PlannedTasks EmbeddedJob::tasks() const {
  const std::lock_guard lock(parts_->tasks_mutex);
  return parts_->tasks;
}

void EmbeddedJob::stop() {
  if (wait_for(Duration(0))) return;  // its listeners may belong to another job by now
  prepare_listeners_for_stop(tasks().plan->graph, [job = parts_->job] { caf::anon_send(job, message::StopJob{}); });
}

void EmbeddedJob::take_savepoint(const std::filesystem::path& directory) { caf::anon_send(parts_->job, message::TakeSavepoint{directory}); }

Result<void> EmbeddedJob::write_savepoint(const std::filesystem::path& directory) {
  const auto done = std::make_shared<std::promise<Result<void>>>();  // owned with the job's actor
  caf::anon_send(parts_->job, message::TakeSavepoint{directory, [done](const Result<void>& result) { done->set_value(result); }});
  return done->get_future().get();
}

void EmbeddedJob::replan(Plan plan, PlanCode code, ReplanNews news, ReplanTerms terms) {
  try {
    parts_->listeners.start(plan.graph);
  } catch (const Failure& refusal) {
    return news.over(Error{refusal.what()});
  }
  caf::anon_send(parts_->job, message::Replan{std::make_shared<const Plan>(std::move(plan)), code, std::move(news), std::move(terms)});
}

void EmbeddedJob::withdraw(std::string why, std::function<void()> then) {
  caf::anon_send(parts_->job, message::WithdrawReplan{std::move(why), std::move(then)});
}

void EmbeddedJob::steer(wire::Steer steer, std::optional<Duration> checkpoint_interval, std::function<void()> then) {
  caf::anon_send(parts_->job, message::SteerJob{std::move(steer), checkpoint_interval, std::move(then)});
}

void EmbeddedJob::follow(JobFollower follower) { caf::anon_send(parts_->job, message::FollowJob{std::move(follower)}); }

void EmbeddedJob::follow_reports(std::function<void(const ChangeReport&)> record) {
  caf::anon_send(parts_->job, message::FollowReports{std::move(record)});
}

void EmbeddedJob::tap(std::map<std::string, double> rates) { caf::anon_send(parts_->job, message::TapJob{std::move(rates)}); }

Result<Replanned> EmbeddedJob::replan(Plan plan, PlanCode code) {
  const auto done = std::make_shared<std::promise<Result<Replanned>>>();  // owned with the job's actor
  replan(std::move(plan), code, {.over = [done](const Result<Replanned>& result) { done->set_value(result); }});
  return done->get_future().get();
}

void EmbeddedJob::steer(wire::Steer steer, std::optional<Duration> checkpoint_interval) {
  const auto done = std::make_shared<std::promise<void>>();  // owned with the job's actor
  this->steer(std::move(steer), checkpoint_interval, [done] { done->set_value(); });
  done->get_future().get();
}

std::vector<wire::TaskViews> EmbeddedJob::ask_views(const wire::ViewQuestion& wanted) {
  constexpr std::chrono::seconds kPatience{2};                                         // a task answers between two batches
  const auto answer = std::make_shared<std::promise<std::vector<wire::TaskViews>>>();  // the job's actor only watches it
  auto future = answer->get_future();
  caf::anon_send(parts_->job, message::AskViews{wanted, answer});
  return future.wait_for(kPatience) == std::future_status::ready ? future.get() : std::vector<wire::TaskViews>();
}

std::optional<JobOutcome> EmbeddedJob::wait_for(Duration limit) {
  constexpr Duration kForEver = 24h * 36'500;                      // the library counts nanoseconds, of which there are 292 years
  const std::shared_future<JobOutcome> outcome = parts_->outcome;  // a copy for each thread that waits
  return outcome.wait_for(std::min(limit, kForEver)) == std::future_status::ready ? std::optional(outcome.get()) : std::nullopt;
}

}  // namespace weir
