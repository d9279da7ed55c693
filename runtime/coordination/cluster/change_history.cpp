#include <weir/coordination/change_history.hpp>

#include <algorithm>
#include <utility>

#include <weir/base/sql_states.hpp>
#include <weir/dataflow/state_effects.hpp>

namespace weir {
namespace {

std::string change_text(const JobRecord& job, std::uint64_t change) {
  return "change " + std::to_string(change) + " of job " + std::to_string(job.id) + " '" + job.spec.name + "'";
}

bool is_under_way(const JobRecord& job, std::uint64_t change) { return !job.pending.empty() && job.pending.front().id == change; }

/// Changes do not end in the order of their ids, because live changes overtake waiting ones.
std::uint64_t newest_change(const JobRecord& job) {
  std::uint64_t newest = job.pending.empty() ? 0 : job.pending.back().id;
  for (const EndedChange& one : job.changes) newest = std::max(newest, one.id);
  return newest;
}

ChangeKind kind_of_change(const PlanStep& step) {
  const bool only_starts = step.revives && step.bundle.empty() && step.options.empty();
  if (step.is_upgrade() && !only_starts) return ChangeKind::Upgrade;
  return step.parallelism || !step.operators.empty() ? ChangeKind::Rescale : ChangeKind::Other;
}

void remember_ended(JobRecord& job, PendingChange change, EndedChange ended) {
  ended.id = change.id;
  ended.what = std::move(change.what);
  ended.public_what = std::move(change.step.public_what);
  ended.asked_ms = change.asked_ms;
  ended.token = std::move(change.token);
  ended.stages = std::move(change.stages);
  ended.kind = kind_of_change(change.step);
  ended.author = std::move(change.step.author);
  ended.details = std::move(change.step.details);
  ended.notes = std::move(change.step.notes);
  job.changes.insert(job.changes.begin(), std::move(ended));
  if (job.changes.size() > kMostChanges) job.changes.resize(kMostChanges);
}

Result<void> check_parallelism(const JobSpec& spec, const JobPlan& plan) {
  const auto fits = [&](std::uint32_t tasks) { return tasks >= 1 && tasks <= spec.key_groups; };
  const auto refused = [&](const std::string& whose, std::uint32_t tasks) {
    return Error{"the parallelism of " + whose + " must be 1 to " + std::to_string(spec.key_groups) +
                 ", the number of the job's key groups, not " + std::to_string(tasks)};
  };
  if (!fits(plan.parallelism)) return refused("job '" + spec.name + "'", plan.parallelism);
  for (const auto& [name, tasks] : plan.operators) {
    if (!fits(tasks)) return refused("operator '" + name + "'", tasks);
  }
  return {};
}

std::optional<Probation> probation_of(const PendingChange& upgrade, const JobPlan& before, std::int64_t done_ms) {
  if (!upgrade.step.probation) return std::nullopt;
  Probation probation{upgrade.id, done_ms + upgrade.step.probation->count(), {}};
  probation.back.bundle = before.bundle;
  probation.back.options.insert(before.options.begin(), before.options.end());
  probation.back.options_are_read = PlanStep::Read::Anew;
  probation.back.drop_state = upgrade.step.added;
  probation.back.writes = before.writes;
  if (upgrade.step.links) probation.back.links = before.links;
  probation.back.revives = true;
  return probation;
}

/// Checks that the change in progress allows another one.
Result<void> check_turn(const JobRecord& job, const command::ChangeJob& change) {
  if (job.pending.empty()) return {};
  const PendingChange& first = job.pending.front();
  const std::string named = change_text(job, first.id) + " (" + first.what + ")";
  if (change.behind == command::ChangeJob::Behind::Nobody) return Error{named + " is still in progress", sqlstate::kObjectInUse};
  const bool options_on_trial = first.attempt != 0 && first.step.options_are_read == PlanStep::Read::Anew;
  if (options_on_trial && change.step.is_live() && !change.step.options.empty()) {
    return Error{named + " is in progress, and undoing it would restore the previous options; set them when it has ended"};
  }
  return {};
}

}  // namespace

std::optional<std::uint64_t> change_with_token(const JobRecord& job, const std::string& token) {
  if (token.empty()) return {};
  if (const auto found = std::ranges::find(job.pending, token, &PendingChange::token); found != job.pending.end()) return found->id;
  if (const auto found = std::ranges::find(job.changes, token, &EndedChange::token); found != job.changes.end()) return found->id;
  return {};
}

Result<Applied> add_change(JobRecord& job, const command::ChangeJob& change) {
  JobPlan plan = after(job.plan, change.step);
  if (const auto right = check_parallelism(job.spec, plan); !right) return right.error();
  if (const auto right = check_turn(job, change); !right) return right.error();
  const std::uint64_t id = newest_change(job) + 1;
  PendingChange made{id, change.what, change.step, change.asked_ms, 0, change.token};
  if (job.attempt == 0 || change.step.is_live()) {
    job.plan = std::move(plan);
    remember_ended(job, std::move(made), {.ended_ms = change.asked_ms, .pause_ms = change.pause_ms});
  } else {
    job.pending.push_back(std::move(made));
  }
  return Applied{.job = job.id, .change = id};
}

Result<Applied> enter_stage(JobRecord& job, const command::EnterStage& enter) {
  if (!is_under_way(job, enter.change)) return Error{change_text(job, enter.change) + " is not in progress"};
  std::vector<std::string>& stages = job.pending.front().stages;
  if (!stages.empty() && stages.back() == enter.stage) return Applied{Applied::Effect::Nothing, job.id, {}, enter.change};
  if (stages.size() == kMostStages) stages.pop_back();  // the last one stays the current one
  stages.push_back(enter.stage);
  return Applied{.job = job.id, .change = enter.change};
}

Result<Applied> undo_change(JobRecord& job, const command::EndChange& end) {
  const bool waiting = end.which == command::EndChange::Which::Waiting;
  const auto found = std::ranges::find(job.pending, end.change, &PendingChange::id);
  if (found == job.pending.end() || waiting == is_under_way(job, end.change)) {
    return Error{change_text(job, end.change) + (waiting ? " is not waiting" : " is not in progress")};
  }
  remember_ended(job, std::move(*found), {.ended_ms = end.ended_ms, .undone = end.why, .failure = end.failure});
  job.pending.erase(found);
  return Applied{.job = job.id, .change = end.change};
}

void end_first_change(JobRecord& job, EndedChange ended) {
  remember_ended(job, std::move(job.pending.front()), std::move(ended));
  job.pending.erase(job.pending.begin());
}

void take_back_upgrade(JobRecord& job, const std::string& failure, std::int64_t now_ms) {
  Probation probation = *std::exchange(job.probation, std::nullopt);
  while (!job.pending.empty()) end_first_change(job, {.ended_ms = now_ms, .undone = "the job failed first, and went back to its old code"});
  for (const auto& [name, value] : job.plan.options) probation.back.options.try_emplace(name, std::nullopt);
  const std::string what =
      "back to the code and options before change " + std::to_string(probation.change) + ", which failed on probation: " + failure;
  probation.back.details = {{note_code::kRolledBack, std::to_string(probation.change), "the upgrade failed on probation: " + failure}};
  job.pending.push_back({.id = newest_change(job) + 1, .what = what, .step = std::move(probation.back), .asked_ms = now_ms});
}

void finish_first_change(JobRecord& job, EndedChange ended) {
  if (job.pending.front().step.is_upgrade()) job.probation = probation_of(job.pending.front(), job.plan, ended.ended_ms);
  job.plan = after(std::move(job.plan), job.pending.front().step);
  end_first_change(job, std::move(ended));
}

}  // namespace weir
