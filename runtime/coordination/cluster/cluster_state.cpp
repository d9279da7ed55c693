#include <weir/coordination/cluster_state.hpp>

#include <algorithm>
#include <set>

#include <weir/coordination/backfill_state.hpp>
#include <weir/coordination/catalog_rules.hpp>
#include <weir/coordination/change_history.hpp>
#include <weir/coordination/part_chains.hpp>
#include <weir/coordination/protocol.hpp>
#include <weir/state/part_list.hpp>

namespace weir {
namespace {

using Effect = Applied::Effect;

constexpr std::size_t kHashDigits = 64;  // of SHA-256

bool is_hash(const std::string& text) {
  return text.size() == kHashDigits && text.find_first_not_of("0123456789abcdef") == std::string::npos;
}

std::string name_of(const JobRecord& job) { return "job " + std::to_string(job.id) + " '" + job.spec.name + "'"; }

/// Makes a job whose run is over begin again. It takes the number of an attempt, so that nothing of that run counts any more.
void begin_again(JobRecord& job) {
  if (job.attempt != 0) {
    ++job.attempt;
    ++job.changed_attempts;
  }
  job.outcome.reset();
  job.ended_ms = 0;
  job.ending = 0;
  job.totals = {};
  job.wish = JobWish::Run;
  job.savepoint.clear();
}

std::string_view text_of(JobWish wish) {
  switch (wish) {
    case JobWish::Run: return "running";
    case JobWish::Stop: return "stopping";
    case JobWish::Savepoint: return "stopping with a savepoint";
    case JobWish::Cancel: return "being cancelled";
  }
  return "ending";
}

/// Weir 0.21 does not record whether the replication was the default, and a token must still find the jobs that it submitted.
bool is_same_submission(const JobSpec& known, JobSpec again) {
  again.replication_follows_quorum = known.replication_follows_quorum;
  again.adaptive_checkpoints = known.adaptive_checkpoints;
  return known == again;
}

/// What makes a job contradict itself, empty if nothing does.
std::string contradiction(const JobRecord& job) {
  if (const auto right = check(job.spec); !right) return right.error().message;
  if (job.checkpoints_used < job.newest_checkpoint()) return "its newest checkpoint has an id that was never assigned";
  if (job.manifests.size() > job.spec.retained) return "it retains more checkpoints than it should";
  if (job.ending != 0 && job.ending != job.newest_checkpoint()) return "it ends with a checkpoint that is not its newest";
  const auto older = [](const Manifest& one, const Manifest& next) { return next.checkpoint >= one.checkpoint; };
  if (std::adjacent_find(job.manifests.begin(), job.manifests.end(), older) != job.manifests.end()) return "its checkpoints are out of order";
  const auto ahead = [&](const Manifest& manifest) { return manifest.attempt > job.attempt; };
  if (std::any_of(job.manifests.begin(), job.manifests.end(), ahead)) return "a checkpoint belongs to an attempt that never started";
  return "";
}

/// Of the state in a job's newest checkpoint.
std::uint64_t bytes_of(const std::vector<Manifest>& newest_first) { return newest_first.empty() ? 0 : stored_bytes(newest_first.front()); }

}  // namespace

JobPlan first_plan(const JobSpec& spec) {
  JobPlan plan;
  plan.bundle = spec.bundle;
  plan.options = spec.options;
  plan.links = spec.links.value_or("");
  plan.drop_state = spec.drop_state;
  plan.writes = spec.writes;
  plan.parallelism = spec.parallelism;
  plan.checkpoint_interval = spec.checkpoint_interval;
  plan.adaptive_checkpoints = spec.adaptive_checkpoints;
  plan.alignment_limit = spec.alignment_limit;
  return plan;
}

Result<void> check(const JobSpec& spec) {
  const auto refused = [&](const std::string& why) { return Error{"job '" + spec.name + "' cannot run: " + why}; };
  if (spec.name.empty()) return Error{"a job needs a name"};
  if (!is_hash(spec.bundle)) return refused("its bundle id must be 64 lower-case hexadecimal digits, not '" + spec.bundle + "'");
  if (spec.key_groups == 0 || spec.key_groups > kMaxKeyGroups) {
    return refused("it must have 1 to " + std::to_string(kMaxKeyGroups) + " key groups, not " + std::to_string(spec.key_groups));
  }
  if (spec.parallelism == 0 || spec.parallelism > spec.key_groups) {
    return refused("its parallelism must be 1 to " + std::to_string(spec.key_groups) + ", the number of its key groups, not " +
                   std::to_string(spec.parallelism));
  }
  if (spec.checkpoint_interval && *spec.checkpoint_interval <= Duration(0)) return refused("its checkpoint interval must be longer than 0");
  if (!(spec.restart.factor >= 1))
    return refused("its restart backoff factor must be at least 1, not " + std::to_string(spec.restart.factor));
  if (spec.retained == 0) return refused("at least one checkpoint must be retained");
  if (spec.replication == 0) return refused("at least one node must keep each part of a checkpoint");
  return {};
}

Result<ClusterState> ClusterState::of(Content content) {
  std::set<std::string> tokens;
  for (const auto& [id, job] : content.jobs) {
    const auto wrong = [&](const std::string& what) { return Error{"the cluster's state is inconsistent: " + name_of(job) + ": " + what}; };
    if (id == 0 || id != job.id || id >= content.next_job) return wrong("its id was never assigned");
    if (!job.token.empty() && !tokens.insert(job.token).second) return wrong("another job has its token");
    if (const std::string what = contradiction(job); !what.empty()) return wrong(what);
  }
  std::set<std::string> addresses;
  for (const auto& [id, node] : content.nodes) {
    if (id == 0 || id != node.id || !addresses.insert(node.address).second) {
      return Error{"the cluster's state is inconsistent: node '" + node.name + "' is listed twice"};
    }
  }
  ClusterState state;
  state.content_ = std::move(content);
  return state;
}

template <class Command>
Result<Applied> ClusterState::on(const Command& command) {
  const auto found = live_job(command.job);
  return found ? on(**found, command) : found.error();
}

Result<Applied> ClusterState::apply(const ClusterCommand& command) {
  if (const auto right = check_catalog(*this, command); !right) return right.error();
  return std::visit([this](const auto& one) { return on(one); }, command);
}

const JobRecord* ClusterState::job(JobId id) const {
  const auto found = content_.jobs.find(id);
  return found == content_.jobs.end() ? nullptr : &found->second;
}

/// The job, if it has not ended.
Result<JobRecord*> ClusterState::live_job(JobId id) {
  const auto found = content_.jobs.find(id);
  if (found == content_.jobs.end()) return Error{"there is no job " + std::to_string(id)};
  if (found->second.ended()) return Error{name_of(found->second) + " has ended"};
  return &found->second;
}

/// Whether no other job writes them, or is to.
Result<void> ClusterState::check_free(const std::vector<std::string>& files, JobId for_job) const {
  for (const auto& [id, other] : content_.jobs) {
    if (other.ended() || id == for_job) continue;
    std::vector<std::string> taken = other.plan.writes;
    for (const PendingChange& change : other.pending) taken.insert(taken.end(), change.step.writes.begin(), change.step.writes.end());
    const auto both = std::find_first_of(taken.begin(), taken.end(), files.begin(), files.end());
    if (both != taken.end()) return Error{name_of(other) + " is writing " + *both + "; stop it first, or name another file"};
  }
  return {};
}

Result<Applied> ClusterState::on(const command::Submit& submit) {
  if (const auto right = check(submit.spec); !right) return right.error();
  if (!submit.token.empty()) {
    const auto same = [&](const auto& entry) { return entry.second.token == submit.token; };
    const auto found = std::find_if(content_.jobs.begin(), content_.jobs.end(), same);
    if (found != content_.jobs.end() && is_same_submission(found->second.spec, submit.spec))
      return Applied{Effect::Nothing, found->first, {}};
    if (found != content_.jobs.end()) {
      return Error{"the token '" + submit.token + "' was used to submit " + name_of(found->second) + ", which is a different job"};
    }
  }
  if (const auto free = check_free(submit.spec.writes, 0); !free) return free.error();
  JobRecord job;
  job.id = content_.next_job++;
  job.spec = submit.spec;
  job.token = submit.token;
  job.submitted_ms = submit.submitted_ms;
  job.plan = first_plan(job.spec);
  const JobId id = job.id;
  content_.jobs.emplace(id, std::move(job));
  return Applied{Effect::Changed, id, {}};
}

Result<Applied> ClusterState::on(JobRecord& job, const command::BeginAttempt& begin) {
  const auto refused = [&](const std::string& why) {
    return Error{"attempt " + std::to_string(begin.attempt) + " of " + name_of(job) + why};
  };
  if (begin.attempt <= job.attempt) return refused(" is outdated: the job is at attempt " + std::to_string(job.attempt));
  if (begin.slots.empty()) return refused(" has no slots");
  for (const ClusterNodeId node : begin.slots) {
    if (!content_.nodes.contains(node)) return refused(" is placed on a node that is not in the cluster: " + std::to_string(node));
  }
  const bool changes = begin.change != 0;
  const bool again = changes && !job.pending.empty() && job.pending.front().attempt != 0;
  const bool backfills = !job.pending.empty() && backfill::is_backfill(job.pending.front().step);
  if (changes &&
      (job.pending.empty() || job.pending.front().id != begin.change || (again && !job.pending.front().step.revives && !backfills))) {
    return refused(" belongs to change " + std::to_string(begin.change) + ", which has ended");
  }
  // A backfill also switches when it adds or removes its operators, which leaves the job's plan unchanged.
  const bool switches = backfills && !job.pending.front().stages.empty() && job.pending.front().stages.back() == "switching";
  if (changes) job.pending.front().attempt = begin.attempt;
  else if (!job.pending.empty() && job.pending.front().attempt != 0)
    end_first_change(job, {.ended_ms = job.pending.front().asked_ms, .undone = "its first attempt failed"});
  if ((changes || switches) && !again) job.changed_attempts += begin.attempt - job.attempt;
  job.attempt = begin.attempt;
  job.slots = begin.slots;
  job.checkpoints_used = std::max(job.checkpoints_used, begin.checkpoints_used);
  job.ending = 0;
  return Applied{Effect::Changed, begin.job, {}};
}

Result<Applied> ClusterState::on(JobRecord& job, const command::CommitCheckpoint& commit) {
  const Manifest& manifest = commit.manifest;
  const std::string what = "checkpoint " + std::to_string(manifest.checkpoint) + " of " + name_of(job);
  if (manifest.attempt != job.attempt || job.attempt == 0) {
    return Error{what + " belongs to attempt " + std::to_string(manifest.attempt) + ", and the job is at attempt " +
                 std::to_string(job.attempt)};
  }
  if (manifest.checkpoint <= job.checkpoints_used) {
    return Error{what + " is not new: ids up to " + std::to_string(job.checkpoints_used) + " are already used"};
  }
  if (content_.entries.find(kClusterEntries, kPartListsEntry) == nullptr && has_part_lists(manifest)) {
    if (const auto marked = content_.entries.apply({{kClusterEntries, kPartListsEntry, "true"}}); !marked) return marked.error();
  }
  if (!job.pending.empty() && job.pending.front().attempt == manifest.attempt) {
    finish_first_change(job, {.ended_ms = manifest.completed_ms,
                              .pause_ms = commit.pause_ms,
                              .moved_bytes = commit.moved_bytes.value_or(bytes_of(job.manifests))});
  }
  job.manifests.insert(job.manifests.begin(), manifest);
  if (job.manifests.size() > job.spec.retained) job.manifests.resize(job.spec.retained);
  job.checkpoints_used = manifest.checkpoint;
  job.ending = commit.afterwards == Barrier::Afterwards::End ? manifest.checkpoint : 0;
  const bool wanted = job.live_savepoint && !job.live_savepoint->over && !job.live_savepoint->manifest;
  if (wanted && manifest.kind == ManifestKind::Savepoint && job.ending == 0) job.live_savepoint->manifest = manifest;
  return Applied{Effect::Changed, commit.job, {}};
}

Result<Applied> ClusterState::on(JobRecord& job, const command::Wish& wish) {
  const std::string savepoint = wish.wish == JobWish::Savepoint ? wish.savepoint : "";
  if (wish.wish == job.wish && savepoint == job.savepoint) return Applied{Effect::Nothing, wish.job, {}};
  if (wish.wish == JobWish::Savepoint && savepoint.empty()) return Error{name_of(job) + " needs a directory for its savepoint"};
  const bool taken = job.live_savepoint && !job.live_savepoint->over && job.live_savepoint->directory == savepoint;
  if (taken) return Error{"another savepoint of " + name_of(job) + " is being written to " + savepoint + "; name another directory"};
  if (job.wish == JobWish::Cancel) return Error{name_of(job) + " is already being cancelled"};
  if (job.wish != JobWish::Run && wish.wish != JobWish::Cancel) {
    return Error{name_of(job) + " is already " + std::string(text_of(job.wish)) + ", and can only be cancelled"};
  }
  job.wish = wish.wish;
  job.savepoint = savepoint;
  return Applied{Effect::Changed, wish.job, {}};
}

Result<Applied> ClusterState::on(JobRecord& job, const command::EndJob& end) {
  if (end.attempt != job.attempt) {
    return Error{"attempt " + std::to_string(end.attempt) + " cannot end " + name_of(job) + ", which is at attempt " + std::to_string(job.attempt)};
  }
  const bool on_probation = job.probation && end.ended_ms <= job.probation->until_ms && job.wish == JobWish::Run;
  if (on_probation && end.outcome.state == JobOutcome::State::Failed && check_free(job.probation->back.writes, job.id)) {
    take_back_upgrade(job, end.outcome.message, end.ended_ms);
    begin_again(job);
    return Applied{Effect::Changed, end.job, {}};
  }
  job.probation.reset();
  job.outcome = end.outcome;
  job.ended_ms = end.ended_ms;
  job.totals = end.totals;
  if (job.live_savepoint && !job.live_savepoint->over) {
    job.live_savepoint =
        LiveSavepoint{job.live_savepoint->directory, {}, true, "the job ended first; ask again to export its last checkpoint"};
  }
  while (!job.pending.empty()) end_first_change(job, {.ended_ms = end.ended_ms, .undone = "the job ended first"});
  if (job.manifests.size() > 1) job.manifests.erase(job.manifests.begin() + 1, job.manifests.end());
  return Applied{Effect::Changed, end.job, {}};
}

Result<Applied> ClusterState::on(const command::ForgetJob& forget) {
  const auto found = content_.jobs.find(forget.job);
  if (found == content_.jobs.end()) return Error{"there is no job " + std::to_string(forget.job)};
  if (!found->second.ended()) return Error{name_of(found->second) + " has not ended; cancel it first"};
  content_.jobs.erase(found);
  return Applied{Effect::Changed, forget.job, {}};
}

Result<Applied> ClusterState::on(const command::AdmitNode& admit) {
  const ClusterNode& node = admit.node;
  if (node.id == 0 || node.address.empty()) return Error{"node '" + node.name + "' cannot be admitted without an id and an address"};
  const auto known = content_.nodes.find(node.id);
  if (known != content_.nodes.end() && known->second == node) return Applied{Effect::Nothing, 0, {}};
  Applied applied;
  std::erase_if(content_.nodes, [&](const auto& entry) {
    const bool before = entry.first != node.id && entry.second.address == node.address;
    if (before) applied.forgotten.push_back(entry.first);
    return before;
  });
  content_.nodes.insert_or_assign(node.id, node);
  return applied;
}

Result<Applied> ClusterState::on(const command::ChangeEntries& change) {
  if (const auto applied = content_.entries.apply(change.changes); !applied) return applied.error();
  return Applied{};
}

Result<Applied> ClusterState::on(const command::DropObjects& drop) {
  std::vector<EntryChange> changes = drop.changes;
  changes.push_back({kClusterEntries, kAtomicDropsEntry, "true"});
  if (const auto applied = content_.entries.apply(changes); !applied) return applied.error();
  for (const JobId id : drop.jobs) {
    if (const auto live = live_job(id)) on(**live, command::Wish{id, JobWish::Cancel, ""}).or_throw();
    else content_.jobs.erase(id);
  }
  return Applied{};
}

Result<Applied> ClusterState::on(const command::RestoreCluster& restore) {
  if (content_.next_job != 1) return Error{"a job was submitted during the restore; restore into a new cluster"};
  Content content = content_;
  content.next_job = restore.next_job;
  for (const JobRecord& job : restore.jobs) content.jobs[job.id] = job;
  if (const auto applied = content.entries.apply(restore.changes); !applied) return applied.error();
  auto restored = of(std::move(content));
  if (!restored) return restored.error();
  *this = std::move(*restored);
  return Applied{};
}

Result<Applied> ClusterState::on(const command::RewindJob& rewind) {
  const JobRecord* known = job(rewind.job.id);
  if (known == nullptr || known->newest_checkpoint() != rewind.lost || known->wish != rewind.wish || known->attempt >= rewind.job.attempt)
    return Error{name_of(rewind.job) + " has changed since its checkpoint was found to be lost"};
  if (const std::string what = contradiction(rewind.job); !what.empty()) return Error{name_of(rewind.job) + ": " + what};
  content_.jobs[rewind.job.id] = rewind.job;
  return Applied{.job = rewind.job.id};
}

Result<Applied> ClusterState::on(const command::ForgetNode& forget) {
  if (content_.nodes.erase(forget.node) == 0) return Error{"the cluster has no node " + std::to_string(forget.node)};
  return Applied{Effect::Changed, 0, {forget.node}};
}

Result<Applied> ClusterState::on(JobRecord& job, const command::TakeSavepoint& take) {
  if (take.directory.empty()) return Error{name_of(job) + " needs a directory for its savepoint"};
  if (job.wish != JobWish::Run)
    return Error{name_of(job) + " is already " + std::string(text_of(job.wish)) + ", and will not keep running"};
  if (job.live_savepoint && !job.live_savepoint->over) {
    if (job.live_savepoint->directory == take.directory) return Applied{Effect::Nothing, take.job, {}};
    return Error{"a savepoint of " + name_of(job) + " is being written to " + job.live_savepoint->directory +
                 "; wait until it is complete"};
  }
  job.live_savepoint = LiveSavepoint{take.directory, {}, false, ""};
  return Applied{Effect::Changed, take.job, {}};
}

Result<Applied> ClusterState::on(JobRecord& job, const command::SavepointTaken& taken) {
  std::optional<LiveSavepoint>& savepoint = job.live_savepoint;
  if (!savepoint || savepoint->directory != taken.directory) return Error{name_of(job) + " has no savepoint in " + taken.directory};
  if (savepoint->over) return Applied{Effect::Nothing, taken.job, {}};
  savepoint = LiveSavepoint{taken.directory, {}, true, taken.error};
  return Applied{Effect::Changed, taken.job, {}};
}

Result<Applied> ClusterState::on(const command::ChangeJob& change) {
  if (const JobRecord* known = job(change.job)) {
    if (const auto before = change_with_token(*known, change.token)) return Applied{Effect::Nothing, change.job, {}, *before};
  }
  // Weir 0.17 restarts only failed jobs. A cluster that has entries has no node of that release.
  const auto can_restart = [&](const JobRecord& one) {
    return one.failed() || (one.outcome && one.outcome->state == JobOutcome::State::Stopped && content_.entries.revision > 0);
  };
  if (const JobRecord* known = job(change.job); known != nullptr && can_restart(*known) && change.step.revives) {
    JobRecord revived = *known;
    begin_again(revived);
    if (const auto free = check_free(after(revived.plan, change.step).writes, change.job); !free) return free.error();
    auto applied = change_job(revived, change);
    if (applied) content_.jobs.at(change.job) = std::move(revived);
    return applied;
  }
  const auto found = live_job(change.job);
  return found ? change_job(**found, change) : found.error();
}

Result<Applied> ClusterState::change_job(JobRecord& job, const command::ChangeJob& change) const {
  if (job.wish != JobWish::Run) {
    return Error{name_of(job) + " is " + std::string(text_of(job.wish)) + ", and can no longer be changed"};
  }
  if (const std::string& bundle = change.step.bundle; !bundle.empty() && !is_hash(bundle)) {
    return Error{"a bundle id must be 64 lower-case hexadecimal digits, not '" + bundle + "'"};
  }
  if (const auto free = check_free(change.step.writes, change.job); !free) return free.error();
  return add_change(job, change);
}

Result<Applied> ClusterState::on(JobRecord& job, const command::EndChange& end) { return undo_change(job, end); }

Result<Applied> ClusterState::on(JobRecord& job, const command::EnterStage& enter) { return enter_stage(job, enter); }

}  // namespace weir
