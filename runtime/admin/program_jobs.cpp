#include <weir/admin/program_jobs.hpp>

#include <algorithm>
#include <array>
#include <utility>

#include <unistd.h>

#include <weir/actors/process_figures.hpp>
#include <weir/base/exception_text.hpp>
#include <weir/base/text.hpp>
#include <weir/base/version.hpp>
#include <weir/node/branches.hpp>
#include <weir/node/job_view.hpp>
#include <weir/node/recent_log.hpp>
#include <weir/node/route_table.hpp>

namespace weir {
namespace {

constexpr ClusterNodeId kOwnMachine = 1;

std::string own_host_name() {
  std::array<char, 256> name{};
  return ::gethostname(name.data(), name.size() - 1) == 0 ? name.data() : "localhost";
}

/// Starting the tasks of a change does not count as a restart.
JobPhase phase_of_program(JobSupervisor::Phase phase, const JobRecord& record) {
  if (phase == JobSupervisor::Phase::Waiting) return JobPhase::Restarting;
  const bool starts = phase == JobSupervisor::Phase::Beginning || phase == JobSupervisor::Phase::Deploying;
  return starts && record.pending.empty() ? JobPhase::Starting : JobPhase::Running;
}

}  // namespace

/// Updates from the job's actor. They have a separate lock, so that the actor never waits for an HTTP request.
struct ProgramJobs::Inbox {
  std::mutex mutex;
  JobSupervisor::Phase phase = JobSupervisor::Phase::Beginning;
  std::uint64_t attempt = 1;  // the last attempt whose tasks ran
  JobJournal journal;
  std::vector<SeenRow> rows;
  RecentLog log;

  static JobFollower follower(const std::shared_ptr<Inbox>& inbox, const std::string& job) {
    const auto writer = [&](const char* level) {
      return [inbox, job, level](const std::string& text) { inbox->log.add({SystemClock().now().ms, kLocalJob, job, level, text}); };
    };
    const auto changed = [inbox](const JobSupervisor& supervisor) {
      const std::lock_guard lock(inbox->mutex);
      inbox->phase = supervisor.phase();
      if (inbox->phase == JobSupervisor::Phase::Running) inbox->attempt = supervisor.attempt();
      inbox->journal = *supervisor.journal();
    };
    const auto tapped = [inbox](const std::vector<SeenRow>& seen) {
      const std::lock_guard lock(inbox->mutex);
      inbox->rows.insert(inbox->rows.end(), seen.begin(), seen.end());  // at most one second of samples
    };
    return {changed, writer("warning"), writer("info"), tapped, json_of_taps()};
  }
};

ProgramJobs::ProgramJobs(EmbeddedJob& job, EmbeddedAdmin& admin, const std::filesystem::path& state_dir)
    : job_(job),
      admin_(admin),
      host_name_(own_host_name()),
      inbox_(std::make_shared<Inbox>()),
      machine_({.data = state_dir.empty() ? "." : state_dir}) {
  job.follow(Inbox::follower(inbox_, job.plan().graph.name));
  thread_.emplace(JobMonitor::kInterval, [this] { look(); });
}

void ProgramJobs::look() {
  try {
    const std::lock_guard lock(mutex_);
    refresh();
    const Moment now{steady_now(), now_ms()};
    if (const auto machine = machine_.latest()) node_monitor_.observe(now.wall_ms, "", load_of(*machine));
    if (const auto process = process_figures()) live_.processes[kOwnMachine] = *process;
    if (std::erase_if(live_.taps, [&](const auto& tap) { return tap.second.until < now.steady; }) > 0) steer_taps();
    watched_.observe(record_, &live_, {&node_monitor_, [](ClusterNodeId) { return std::string(); }}, now);
  } catch (...) {
    inbox_->log.add({now_ms(), 0, "", "error", "cannot read the job's metrics: " + current_exception_text()});
  }
}

void ProgramJobs::refresh() {
  record_ = admin_.changes().record();
  if (const StateBackend& state = job_.state_backend(); state.uses_disk)  // as on a cluster
    record_.plan.options[kStateBackendOption] = state.operators.empty() ? "disk" : "disk:" + joined(state.operators, ",");
  record_.outcome = job_.wait_for(Duration(0));
  if (record_.outcome) record_.ended_ms = now_ms();
  {
    const std::lock_guard lock(inbox_->mutex);
    record_.attempt = inbox_->attempt;
    live_.phase = phase_of_program(inbox_->phase, record_);
    live_.journal = std::make_shared<const JobJournal>(inbox_->journal);
    live_.add_tapped(std::exchange(inbox_->rows, {}));
  }
  const std::uint64_t restarted = job_.board().restarts;
  record_.attempt = std::max(record_.attempt, 1 + restarted);
  record_.changed_attempts = record_.attempt - 1 - restarted;
  const auto& restarts = live_.journal->restarts();
  live_.why = live_.phase == JobPhase::Restarting && !restarts.empty() ? restarts.back().why : "";
  live_.upload = job_.upload_status();
  live_.checkpoint_took_ms = job_.board().last_checkpoint_ms;
  const PlannedTasks tasks = job_.tasks();
  if (tasks.board != tasks_.board || tasks.began != tasks_.began) {
    live_.shape = JobShape::of(*tasks.plan);
    live_.figures.clear();
    live_.earlier.clear();
    tasks_ = tasks;
  }
  const auto ran_ns = static_cast<std::uint64_t>(std::chrono::nanoseconds(steady_now() - tasks.began).count());
  for (std::uint32_t task = 0; task < tasks.board->task_count; ++task) live_.note(task, tasks.board->tasks[task].figures(task, ran_ns));
  if (record_.outcome) record_.totals = live_.totals();
}

void ProgramJobs::answer(const std::shared_ptr<AdminCall>& call) {
  const RouteMatch found = find_route(call->method, call->path);
  if (found.route == nullptr || found.route->handlers.jobs == nullptr) {
    return refuse_call(
        call, http::kNotFound,
        "this is a standalone program that runs job 1, not a node: it supports jobs, job, top, tap, logs, changes, rescale, set, pause, "
        "resume, limit, tune, attach, detach and withdraw, and stops on Ctrl-C");
  }
  const std::lock_guard lock(mutex_);
  refresh();
  found.route->handlers.jobs({call, *this, found.id});
}

/// All attempts share one log.
NodeLogs ProgramJobs::logs(JobId job, const wire::ReadWorkerLogs& wanted) const {
  if (wanted.recent) return {host_name_, {}, inbox_->log.lines(job, wanted.lines)};
  if (job != kLocalJob) return {host_name_, {}};
  wire::WorkerLog log{1 + job_.board().restarts, "", {}};
  for (wire::RecentLine& line : inbox_->log.lines(job, wanted.lines).lines) log.lines.push_back(std::move(line.text));
  std::ranges::reverse(log.lines);
  return {host_name_, {std::move(log)}};
}

api::TaskList ProgramJobs::tasks(JobId) const { return task_list(&live_); }

api::NodeList ProgramJobs::nodes() const {
  const std::uint32_t slots = record_.plan.slots();
  api::NodeInfo node{text_of_node(kOwnMachine), host_name_, "", "", "up", true, true, slots, slots, kVersion};
  node.machine = machine_.latest();
  node.problem = node_monitor_.problem(now_ms(), "");
  return {{std::move(node)}};
}

void ProgramJobs::tap(JobId, const std::string& stream, double rate) {
  if (live_.taps[stream].renew(rate, steady_now())) steer_taps();
}

void ProgramJobs::steer_taps() {
  std::map<std::string, double> rates;
  for (const auto& [stream, tap] : live_.taps) rates[stream] = tap.rate;
  job_.tap(std::move(rates));
}

}  // namespace weir
