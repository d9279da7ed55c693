#include <weir/admin/local_changes.hpp>

#include <utility>

#include <weir/base/exception_text.hpp>
#include <weir/coordination/change_history.hpp>
#include <weir/node/branches.hpp>
#include <weir/node/job_changes.hpp>
#include <weir/node/job_outline.hpp>
#include <weir/node/job_plan.hpp>
#include <weir/node/job_view.hpp>

namespace weir {
namespace {

/// The plan of the old code for a job that runs so. Null without old code, and where it does not fit: a sink may be attached to a new operator.
std::shared_ptr<const Plan> way_back(const Plan* old, PlanOptions options, const std::vector<std::string>& added,
                                     const std::map<std::string, std::string>& branches) {
  options.drop_state.insert(options.drop_state.end(), added.begin(), added.end());
  try {
    return old != nullptr ? std::make_shared<const Plan>(replanned(*old, options, branches)) : nullptr;
  } catch (const Failure&) {
    return nullptr;
  }
}

api::StateEffects effects_between(const Plan& before, const Plan& now, const std::vector<std::string>& drop_state) {
  try {
    const JobOutline old = outline_of(before);
    return effects_of_upgrade(old, outline_after(now, old.script), drop_state);
  } catch (...) {  // the job's own code runs here
    return unknown_effects(current_exception_text(), drop_state);
  }
}

}  // namespace

LocalChanges::LocalChanges(EmbeddedJob& job, AdminRuntime& admin, LocalChangesOptions options)
    : job_(job), admin_(admin), post_(admin.post()), built_{std::move(options.code), std::make_shared<const Plan>(job.plan())} {
  checkpointed_ = options.checkpointed;
  record_.id = kLocalJob;
  record_.attempt = 1;
  record_.submitted_ms = SystemClock().now().ms;
  record_.spec.name = job.plan().graph.name;
  record_.spec.key_groups = job.plan().options.key_groups;
  record_.plan = std::move(options.plan);
}

void LocalChanges::look(JobId job, AdminReply<JobSight> reply) {
  if (job != kLocalJob) return reply(admin::Refusal{{"there is no job " + std::to_string(job)}, admin::Refusal::Kind::NoSuchJob});
  JobSight sight{.record = record_, .live = live(), .name = "job '" + record_.spec.name + "'", .now_ms = SystemClock().now().ms};
  sight.record.outcome = job_.wait_for(Duration(0));
  reply(std::move(sight));
}

Result<void> LocalChanges::supports(const api::ChangeRequest& request) const {
  const std::lock_guard lock(mutex_);
  const bool real_bundle = request.bundle && !codes_.contains(*request.bundle);
  if (!request.moves.empty() || request.rebalance || real_bundle || request.spread_keys || request.autoscale || request.shadow_ms) {
    return Error{"moves, rebalancing, bundles, autoscaling and shadows need a cluster; one node is enough: weir node"};
  }
  if (request.restart && !built_.code)
    return Error{"a standalone program cannot be upgraded while it runs; stop it, and start the new one with --resume"};
  return {};
}

/// Makes the plan that the step leads to from the job's present one.
void LocalChanges::plan(const PlanStep& step, OnPlanned then) {
  Built built = built_;
  if (step.is_upgrade()) built.first = nullptr;
  if (!step.bundle.empty()) {
    const std::lock_guard lock(mutex_);
    built.code = codes_.contains(step.bundle) ? codes_.at(step.bundle) : nullptr;
  }
  // What the job goes back to if it fails afterwards, and what that drops.
  const bool on_probation =
      step.is_upgrade() ? step.probation.has_value() : record_.probation && SystemClock().now().ms <= record_.probation->until_ms;
  const auto old = !on_probation ? nullptr : step.is_upgrade() ? built_.first : earlier_.first;
  const auto added = on_probation && !step.is_upgrade() ? record_.probation->back.drop_state : step.added;
  const auto make = [built, old, added, wanted = after(record_.plan, step),
                     key_groups = record_.spec.key_groups]() mutable -> Result<Planned> {
    try {
      const PlanOptions options{wanted.parallelism, key_groups, wanted.drop_state, wanted.operators};
      if (!built.first && !built.code) return Error{"the new code is no longer available"};
      if (!built.first) built.first = std::make_shared<const Plan>(plan_job(*built.code, wanted.options, options));
      return Planned{built, replanned(*built.first, options, wanted.branches), way_back(old.get(), options, added, wanted.branches)};
    } catch (...) {  // the job's own code runs here
      return Error{current_exception_text()};
    }
  };
  planner_.run(
      [post = post_, make = make, then = std::move(then)]() mutable { post([then, planned = make()]() mutable { then(planned); }); });
}

void LocalChanges::examine(const command::ChangeJob& change, const AdminReply<command::ChangeJob>& reply) {
  plan(change.step, [this, change, reply](const Result<Planned>& planned) {
    if (!planned) return reply(admin::Refusal{planned.error()});
    planner_.run([post = post_, before = built_, now = planned->built, examined = change, reply]() mutable {
      const Result<void> added = add_effects(examined.step, effects_between(*before.first, *now.first, examined.step.drop_state));
      post([added, examined, reply] {
        if (added) reply(examined);
        else reply(admin::Refusal{added.error()});
      });
    });
  });
}

void LocalChanges::try_out(const command::ChangeJob& change, AdminReply<std::vector<std::string>> reply) {
  if (!checkpointed_ && (!change.step.is_live() || change.step.checkpoint_interval))
    return reply(admin::Refusal{{"this change needs checkpoints; start the program with --state-dir"}});
  JobRecord tried = record_;
  if (const auto added = add_change(tried, change); !added) return reply(admin::Refusal{added.error()});
  if (change.step.is_live()) return reply(std::vector<std::string>());
  plan(change.step, [reply = std::move(reply)](const Result<Planned>& planned) {
    if (planned) reply(std::vector<std::string>());
    else reply(admin::Refusal{planned.error()});
  });
}

/// A live change overtakes pending ones, unless the first has fixed its options already: new code reads them when it is built, and may
/// have other ones. A change that wants to be alone does not wait, and is refused.
bool LocalChanges::defer(const command::ChangeJob& change, const std::function<void()>& again) {
  const bool fixed =
      first_change_ == FirstChange::IsSteered || (first_change_ != FirstChange::Waits && record_.pending.front().step.is_upgrade());
  if (!fixed || !change.step.is_live() || change.behind == command::ChangeJob::Behind::Nobody) return false;
  deferred_ = again;
  return true;
}

/// A change that makes no plan is refused. The plan is made again in its turn, since changes before it may alter the job.
void LocalChanges::accept(const command::ChangeJob& change, AdminReply<api::ChangeInfo> reply) {
  try_out(change, [this, change, reply = std::move(reply)](const AdminResult<std::vector<std::string>>& possible) {
    if (possible) add(change, reply);
    else reply(possible.error());
  });
}

void LocalChanges::add(command::ChangeJob change, const AdminReply<api::ChangeInfo>& reply) {
  if (change.step.is_upgrade()) change.what = "upgrade";
  std::unique_lock lock(mutex_);
  const auto added = add_change(record_, change);
  lock.unlock();
  if (!added) return reply(admin::Refusal{added.error()});
  if (change.step.is_live()) return steer(record_.plan, [reply, made = recorded(added->change)] { reply(made); });
  const auto made = recorded(added->change);
  begin_next();
  reply(made);
}

void LocalChanges::add_reported(const ChangeReport& report) {
  const std::lock_guard lock(mutex_);
  const command::ChangeJob change{
      .job = kLocalJob, .what = report.what, .step = {}, .asked_ms = SystemClock().now().ms, .token = report.token};
  if (!change_with_token(record_, report.token) && add_change(record_, change)) admin_.changed(kLocalJob);
}

void LocalChanges::begin_next() {
  if (first_change_ != FirstChange::Waits || record_.pending.empty()) return;
  first_change_ = FirstChange::IsPlanned;
  const PendingChange& first = record_.pending.front();
  const PlanCode code = first.step.is_upgrade() ? PlanCode::New : PlanCode::Same;
  enter(first.id, "preparing");
  plan(first.step, [this, change = first.id, code](Result<Planned>& planned) {
    if (!is_first(change)) return;  // it was withdrawn meanwhile
    if (!planned) return undo(change, planned.error().message);
    first_change_ = FirstChange::IsWithJob;
    ReplanNews news;
    news.entered = [this, post = post_, change](const std::string& stage) { post([this, change, stage] { enter(change, stage); }); };
    news.over = [this, post = post_, change, built = planned->built](const Result<Replanned>& done) {
      post([this, change, built, done] { on_replanned(change, built, done); });
    };
    const PendingChange& first = record_.pending.front();
    ReplanTerms terms{.fallbacks_known = fallbacks_, .name = "change " + std::to_string(first.id) + " (" + first.what + ")"};
    if (planned->fallback) terms.fallback = fallback_of(*planned, first.step);
    job_.replan(std::move(planned->plan), code, std::move(news), std::move(terms));
  });
}

/// By the time of its news, the way back is the first change.
FallbackPlan LocalChanges::fallback_of(const Planned& planned, const PlanStep& step) {
  const auto tell = [this, post = post_](std::function<void()> act) { post([this, act = std::move(act)] { when_steered(act); }); };
  FallbackPlan fallback{planned.fallback, step.probation, nullptr, {}};
  fallback.taken = [this, tell](const std::string& failure) { tell([this, failure] { on_fallback(failure); }); };
  fallback.news.entered = [this, tell](const std::string& stage) { tell([this, stage] { enter(record_.pending.front().id, stage); }); };
  fallback.news.over = [this, tell](const Result<Replanned>& done) {
    tell([this, done] { on_replanned(record_.pending.front().id, Built(earlier_), done); });
  };
  return fallback;
}

void LocalChanges::when_steered(std::function<void()> act) {
  if (first_change_ == FirstChange::IsSteered) after_steering_.push_back(std::move(act));
  else act();
}

void LocalChanges::on_fallback(const std::string& failure) {
  ++fallbacks_;
  std::unique_lock lock(mutex_);
  take_back_upgrade(record_, failure, SystemClock().now().ms);
  lock.unlock();
  first_change_ = FirstChange::IsWithJob;
  admin_.changed(kLocalJob);
}

void LocalChanges::on_replanned(std::uint64_t change, const Built& built, const Result<Replanned>& done) {
  if (!is_first(change)) return;  // the job went back to its old code first
  if (!done) return undo(change, done.error().message);
  if (record_.pending.front().step.is_upgrade()) earlier_ = built_;
  built_ = built;
  first_change_ = FirstChange::IsSteered;
  // The step may have rates and options too, and is done when the job has them.
  steer(after(record_.plan, record_.pending.front().step), [this, done = *done] {
    std::unique_lock lock(mutex_);
    finish_first_change(record_, {.ended_ms = SystemClock().now().ms, .pause_ms = done.pause.count(), .moved_bytes = done.moved_bytes});
    lock.unlock();
    on_ended();
  });
}

void LocalChanges::withdraw(JobId /*job*/, std::uint64_t change, AdminReply<api::ChangeInfo> reply) {
  if (!is_first(change) || first_change_ == FirstChange::IsPlanned) {
    undo(change, kWithdrawn);
    return reply(recorded(change));
  }
  // The job's actor has said by then that the change is over, unless it has switched to it.
  job_.withdraw(kWithdrawn, [this, post = post_, change, reply = std::move(reply)] {
    post([this, change, reply] {
      if (!is_first(change)) return reply(recorded(change));
      reply(admin::Refusal{{"the job has switched to change " + std::to_string(change) + " (" + record_.pending.front().what +
                            "); make a new change to revert it once it is done"}});
    });
  });
}

void LocalChanges::enter(std::uint64_t change, const std::string& stage) {
  const std::lock_guard lock(mutex_);
  if (enter_stage(record_, {kLocalJob, change, stage})) admin_.changed(kLocalJob);
}

void LocalChanges::undo(std::uint64_t change, const std::string& why) {
  using Which = command::EndChange::Which;
  const bool first = is_first(change);
  std::unique_lock lock(mutex_);
  undo_change(record_, {kLocalJob, change, why, SystemClock().now().ms, first ? Which::UnderWay : Which::Waiting}).or_throw();
  lock.unlock();
  if (first) on_ended();
  else admin_.changed(kLocalJob);
}

/// The first change is over.
void LocalChanges::on_ended() {
  first_change_ = FirstChange::Waits;
  admin_.changed(kLocalJob);
  for (auto& act : std::exchange(after_steering_, {})) when_steered(std::move(act));
  if (const auto deferred = std::exchange(deferred_, nullptr)) deferred();
  begin_next();
}

void LocalChanges::steer(const JobPlan& plan, std::function<void()> then) {
  const wire::Steer told{plan.options, plan.rates(), static_cast<std::uint64_t>(plan.alignment_limit.count())};
  const std::optional<Duration> fixed_interval = plan.adaptive_checkpoints ? std::optional<Duration>() : plan.checkpoint_interval;
  job_.steer(told, fixed_interval, [post = post_, then = std::move(then)] { post(then); });
}

AdminResult<api::ChangeInfo> LocalChanges::recorded(std::uint64_t change) const {
  if (auto found = find_change(record_, change)) return std::move(*found);
  return admin::Refusal{{"change " + std::to_string(change) + " is no longer in the change history"}, admin::Refusal::Kind::Unknown};
}

std::string LocalChanges::keep_code(JobDefinition code) {
  const std::lock_guard lock(mutex_);
  std::string name = "code-" + std::to_string(++codes_kept_);
  codes_.emplace(name, std::make_shared<const JobDefinition>(std::move(code)));
  return name;
}

void LocalChanges::drop_code(const std::string& name) {
  const std::lock_guard lock(mutex_);
  codes_.erase(name);
}

LiveJob LocalChanges::live() const {
  const PlannedTasks tasks = job_.tasks();
  LiveJob live;
  live.phase = JobPhase::Running;
  live.shape = JobShape::of(*tasks.plan);
  const auto ran_ns = static_cast<std::uint64_t>(std::chrono::nanoseconds(steady_now() - tasks.began).count());
  for (std::uint32_t task = 0; task < tasks.board->task_count; ++task) live.figures[task] = tasks.board->tasks[task].figures(task, ran_ns);
  live.checkpoint_took_ms = job_.board().last_checkpoint_ms;
  return live;
}

JobRecord LocalChanges::record() const {
  const std::lock_guard lock(mutex_);
  JobRecord record = record_;
  record.manifests = job_.board().manifests.look();
  return record;
}

EmbeddedAdmin::EmbeddedAdmin(EmbeddedJob& job, const LocalChangesOptions& options) {
  auto changes = std::make_unique<LocalChanges>(job, runtime_, options);
  changes_ = changes.get();
  desk_ = std::make_unique<ChangeDesk>(std::move(changes));
  runtime_.start(*desk_, {.system = options.system, .job = kLocalJob});
  job.follow_reports(
      [this, post = runtime_.post()](const ChangeReport& report) { post([this, report] { changes_->add_reported(report); }); });
}

}  // namespace weir
