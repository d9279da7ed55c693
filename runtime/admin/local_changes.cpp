#include <weir/admin/local_changes.hpp>

#include <weir/node/branches.hpp>
#include <weir/node/job_changes.hpp>
#include <weir/node/job_plan.hpp>
#include <weir/node/job_view.hpp>

namespace weir {

LocalChanges::LocalChanges(EmbeddedJob& job, JobPlan plan) : job_(job), first_(job.plan()) {
  record_.id = 1;
  record_.attempt = 1;
  record_.submitted_ms = SystemClock().now().ms;
  record_.spec.name = first_.graph.name;
  record_.spec.key_groups = first_.options.key_groups;
  record_.plan = std::move(plan);
}

api::ChangeInfo LocalChanges::carry_out(const api::ChangeRequest& request, const JobDefinition* code) {
  std::unique_lock lock(changing_, std::try_to_lock);
  if (!lock && request.alone) throw Failure("another change is not over yet");
  if (!lock) lock.lock();
  if (job_.wait_for(Duration(0))) throw Failure("job '" + record_.spec.name + "' has ended");
  if (!request.moves.empty() || request.rebalance || request.bundle || request.spread_keys || request.autoscale || request.shadow_ms) {
    throw Failure("moves, rebalancing, bundles, autoscaling and shadows need a cluster; one node is enough: weir node");
  }
  const command::ChangeJob change = change_of(request, record_, live()).or_throw();
  const bool upgrades = change.step.is_upgrade();
  if (upgrades && code == nullptr) throw Failure("a program is not upgraded while it runs; stop it, and start the new one with --resume");
  const JobPlan wanted = after(record_.plan, change.step);
  const PlanOptions options{wanted.parallelism, record_.spec.key_groups, wanted.drop_state, wanted.operators};
  Plan first = upgrades ? plan_job(*code, wanted.options, options) : first_;
  Plan plan = replanned(first, options, wanted.branches);
  EndedChange ended;
  ended.what = upgrades ? "upgrade" : change.what;
  ended.asked_ms = SystemClock().now().ms;
  if (request.dry_run) return {.what = ended.what, .status = "possible", .message = "", .asked_ms = ended.asked_ms, .nodes = {}};
  const Result<Replanned> done =
      change.step.is_live() ? Replanned{} : job_.replan(std::move(plan), upgrades ? PlanCode::New : PlanCode::Same);
  if (done) {
    first_ = std::move(first);
    job_.steer({wanted.options, wanted.rates(), static_cast<std::uint64_t>(wanted.alignment_limit.count())}, wanted.checkpoint_interval);
  }
  return note(std::move(ended), wanted, done);
}

api::ChangeInfo LocalChanges::note(EndedChange ended, const JobPlan& wanted, const Result<Replanned>& done) {
  const std::lock_guard lock(mutex_);
  ended.id = record_.changes.empty() ? 1 : record_.changes.front().id + 1;
  ended.ended_ms = SystemClock().now().ms;
  if (done) {
    record_.plan = wanted;
    ended.pause_ms = done->pause.count();
    ended.moved_bytes = done->moved_bytes;
  } else {
    ended.undone = done.error().message;
  }
  record_.changes.insert(record_.changes.begin(), std::move(ended));
  record_.changes.resize(std::min(record_.changes.size(), kMostChanges));
  return change_list(record_, nullptr).changes.front();
}

LiveJob LocalChanges::live() const {
  const PlannedTasks tasks = job_.tasks();
  LiveJob live;
  live.phase = "running";
  live.shape = JobShape::of(*tasks.plan);
  for (std::uint32_t task = 0; task < tasks.board->task_count; ++task) live.figures[task] = tasks.board->tasks[task].figures(task, 0);
  live.checkpoint_took_ms = job_.board().last_checkpoint_ms;
  return live;
}

api::ChangeList LocalChanges::list() const {
  const std::lock_guard lock(mutex_);
  return change_list(record_, nullptr);
}

JobRecord LocalChanges::record() const {
  const std::lock_guard lock(mutex_);
  JobRecord record = record_;
  record.manifests = job_.board().manifests.look();
  return record;
}

api::JobInfo LocalChanges::info() const {
  const LiveJob now = live();
  api::JobInfo info = job_info(record(), &now);
  info.restarts = job_.board().restarts;
  info.attempt += info.restarts;
  return info;
}

}  // namespace weir
