#include <weir/actors/job_run.hpp>

#include <algorithm>
#include <utility>

#include <weir/actors/view_cut.hpp>
#include <weir/base/exception_text.hpp>
#include <weir/coordination/protocol.hpp>
#include <weir/wire/change_reported.hpp>
#include <weir/wire/checkpoint_wanted.hpp>
#include <weir/wire/job_shape_codec.hpp>
#include <weir/wire/lane_messages.hpp>
#include <weir/wire/legacy_errors.hpp>
#include <weir/wire/stored_parts.hpp>
#include <weir/wire/view_messages.hpp>

namespace weir {

JobRun::JobRun(JobId job, JobRunEnvironment& environment) : job_(job, environment, [this] { advance(); }) {}

// ---- events ----

void JobRun::start() {
  // An earlier leader may have numbered checkpoints that never completed, and their parts may still lie on disks.
  constexpr CheckpointId kRoom = 100'000;
  const JobRecord& job = job_.record();
  const CheckpointId used = std::max(job.checkpoints_used, job.newest_checkpoint());
  job_.supervisor.skip_to(job.attempt == 0 ? used : used + kRoom);
  evacuation_.copies().doubt();  // nodes with copies of the newest may have gone under an earlier leader
  const bool savepoint = job.wish == JobWish::Savepoint && !savepoints_.newest_is_one();
  if (job.wish != JobWish::Run) job_.supervisor.stop_with(savepoint ? ManifestKind::Savepoint : ManifestKind::Checkpoint, job_.now());
  job_.supervisor.complete_is(job.newest_checkpoint());
  job_.supervisor.start(job.attempt, job_.now());
  advance();
}

void JobRun::take_over(ProcessingTime deadline) { take_over_.emplace(job_, change_, deadline); }

/// Advances the job after an event. Stop requests, savepoints and changes are in the log, so they can wait for a takeover to end.
void JobRun::advance() {
  if (take_over_) {
    if (!take_over_->decide()) return;
    take_over_.reset();
    if (!job_.runs() && job_.environment.state().nodes().size() > 1) faults_.explain_restart(0, job_.live.why);
    if (!job_.runs()) return start();
    faults_.on_adopted();
    // Until now, the job has claimed replacements for its unused slots on lost nodes.
    if (job_.workers.size() < AttemptWorkers(job_.live.slots).size()) job_.environment.slots_are_free();
    evacuation_.copies().doubt();
    evacuation_.pursue();
    apply_wish(job_.record().wish);
  }
  uploads_.pursue();
  carry_out();
  if (ending_) return;
  savepoints_.pursue();
  change_.pursue();
  // While a savepoint is exported, all later checkpoints are retained.
  const bool is_adaptive = job_.record().plan.adaptive_checkpoints && !savepoints_.is_to_be_written();
  job_.supervisor.pace().set_mode(is_adaptive ? CheckpointPace::Mode::Adaptive : CheckpointPace::Mode::Fixed);
  if (const auto blocked = faults_.pursue()) failed(FailedBy::Environment, *blocked);
  carry_out();
  if (outcome_) end(*outcome_);
}

void JobRun::carry_out() {
  for (JobEffects effects = job_.supervisor.take_effects(); !effects.empty(); effects = job_.supervisor.take_effects()) {
    for (JobEffect& one : effects) {
      change_.driver().observe(one, job_.now());
      restore_.observe(one);
      savepoints_.observe(one);
      evacuation_.observe(one);
      faults_.observe(one);
      std::visit([this](auto& what) { carry_out(what); }, one);
    }
  }
}

void JobRun::tick() {
  job_.tick();
  if (slots_.tick()) {
    place();
    restore_.ask();
    if (!restore_.obstacle()) autoscaling_.fit_remaining_slots();
  }
  advance();
}

std::optional<ProcessingTime> JobRun::next_event() const {
  const auto faults = take_over_ || ending_ ? std::nullopt : faults_.next_event();
  return earliest({job_.next_event(), slots_.next_event(), faults, take_over_ ? take_over_->deadline() : change_.next_event()});
}

void JobRun::on_wish(JobWish wish) {
  if (!take_over_) apply_wish(wish);
  advance();
}

void JobRun::apply_wish(JobWish wish) {
  if (wish == JobWish::Run) return;
  if (wish == JobWish::Cancel || (wish == JobWish::Stop && job_.waits_for_slots && !owes())) job_.supervisor.quit();
  else if (wish == JobWish::Savepoint) job_.supervisor.stop_with(ManifestKind::Savepoint, job_.now());
  else job_.supervisor.stop(job_.now());
  if (!job_.waits_for_slots) job_.show(JobPhase::Stopping);
}

/// True if the sinks may have uncommitted output. For an attempt restored from a savepoint, only an earlier leader may have known.
bool JobRun::owes() const {
  const JobRecord& job = job_.record();
  return job_.supervisor.owes() || (job.attempt != 0 && job.manifests.empty() && !job.spec.from_savepoint.empty());
}

void JobRun::on_change() {
  if (!job_.record().pending.empty()) restore_.open();
  change_.steer();
  on_slots_free();  // another plan may need fewer
}

Result<void> JobRun::withdraw() {
  Result<void> withdrawn = change_.withdraw();
  advance();
  return withdrawn;
}

void JobRun::on_packet(ClusterNodeId from, const message::Packet& packet) {
  if (packet.kind == name_of<wire::SavepointWritten>()) {
    const bool own = from == job_.environment.self().node.id;  // otherwise an earlier leader asked for it
    if (own) savepoints_.on_written(wire::decode<wire::SavepointWritten>(packet.bytes).or_throw());
    return advance();
  }
  if (packet.kind == name_of<wire::ChangeReported>()) {  // the change has happened, even if its attempt is not the current one
    if (const auto report = wire::decode<wire::ChangeReported>(packet.bytes)) {
      const std::int64_t now_ms = job_.environment.wall_clock_ms();
      job_.log(command::ChangeJob{.job = job_.id, .what = report->what, .step = {}, .asked_ms = now_ms, .token = report->token});
    }
    return;
  }
  if (restore_.take(from, packet)) return on_slots_free();
  if (evacuation_.copies().take(from, packet)) return advance();
  if (change_.is_prepared(packet.attempt)) {
    change_.on_packet(from, packet);
    return advance();
  }
  const AttemptWorker* worker = packet.attempt == job_.attempt ? job_.workers.on(from) : nullptr;
  if (worker == nullptr) {  // its attempt is over (I10), or was prepared for a change by a leader before this one
    const bool alive = packet.kind == name_of<wire::Figures>() || packet.kind == name_of<wire::WorkerUp>();
    if (alive) job_.send(from, packet.attempt, wire::KillWorker{packet.attempt < job_.attempt ? 0 : packet.attempt});
    return;
  }
  if (worker->gone) return;
  try {
    take_over_ ? take_over_->on_packet(from, packet) : take(from, packet);
    advance();
  } catch (...) {  // a worker's message may be invalid, which must fail only its own job
    failed(FailedBy::Environment, {"", "", "a worker sent an invalid message: " + current_exception_text()});
    advance();
  }
}

void JobRun::take(ClusterNodeId from, const message::Packet& packet) {
  JobSupervisor& supervisor = job_.supervisor;
  const ProcessingTime now = job_.now();
  const auto known = [&](std::uint32_t task) {
    WEIR_CHECK(job_.live.shape && task < job_.live.shape->tasks.size(), "a worker names a task that its job lacks", task);
    return task;
  };
  message::on<wire::WorkerUp>(packet, [&](const wire::WorkerUp& m) { on_worker_up(from, m); });
  message::on<wire::WorkerGone>(packet, [&](const wire::WorkerGone& m) {
    job_.on_worker_gone(from, m);
    // The node may have stopped the worker on its own. If this run stopped it, the attempt has ended anyway.
    failed(m.crashed ? FailedBy::Crash : FailedBy::Environment, faults_.on_worker_gone(from, m), m.expected ? 0 : from);
    end_if_gone();
  });
  message::on<wire::WorkerFailed>(packet, [&](const wire::WorkerFailed& m) {
    failed(m.permanent && !job_.runs_elsewhere(change_.plan(), m) ? FailedBy::PermanentError : FailedBy::Environment,
           faults_.on_worker_failed(from, m), from);
  });
  message::on<wire::ReadyToOpen>(packet, [&](const wire::ReadyToOpen&) {
    if (supervisor.phase() == JobSupervisor::Phase::Deploying) job_.send(from, job_.attempt, wire::Open{});
  });
  message::on<wire::TaskReady>(packet, [&](const wire::TaskReady& m) {
    if (job_.record().manifests.empty()) supervisor.continues_from(m.restored_from);
    supervisor.ready(known(m.task), now);
  });
  message::on<wire::TaskFinished>(packet, [&](const wire::TaskFinished& m) { supervisor.finished(known(m.task), now); });
  message::on<wire::CheckpointWanted>(packet, [&](const wire::CheckpointWanted&) {
    if (change_.allows_checkpoints()) supervisor.checkpoint(now);
  });
  message::on<wire::WorkerDemand>(packet, [&](const wire::WorkerDemand& m) {
    supervisor.pace().on_demand({m.after, std::min(static_cast<CheckpointDemand::Level>(m.level), CheckpointDemand::Level::Periodic)});
  });
  message::on<wire::TaskPublished>(packet, [&](const wire::TaskPublished& m) { supervisor.published(known(m.task), m.checkpoint, now); });
  message::on<LaneNotice>(packet, [&](const LaneNotice& notice) { job_.tell_workers(wire::LanesRelayed{notice}); });
  message::on<wire::TaskStored>(packet, [&](const wire::TaskStored& m) {
    layout_.on_stored(from, m);
    supervisor.stored(known(m.task), m.checkpoint, wire::to_stored_parts(m), now);
  });
  message::on<wire::StoringFailed>(packet, [&](const wire::StoringFailed& m) {
    faults_.on_storing_failed(m);
    supervisor.store_failed(m.checkpoint, m.message, now, wire::received_error(m.message, m.details).details);
  });
  message::on<wire::TaskFailed>(packet, [&](const wire::TaskFailed& m) { failed(FailedBy::Code, wire::received_failure(m), from); });
  message::on<wire::Figures>(packet, [&](const wire::Figures& m) {
    for (const wire::TaskFigures& task : m.tasks) job_.live.note(known(task.task), task);
    if (m.process) job_.live.processes[from] = *m.process;
    faults_.on_figures(from, m);
    on_metrics();
  });
  message::on<SeenRows>(packet, [&](const SeenRows& rows) { on_seen(rows); });
}

void JobRun::failed(FailedBy by, const TaskFailure& failure, ClusterNodeId node) {
  if (take_over_) return take_over_->give_up(describe(failure), failure.details);
  change_.follow_log();  // a change's checkpoint may be in the log although this leader saw the proposal fail
  // The failure undoes such a change, but its code has run before. The next change should avoid the node.
  if (change_.tried() != 0 && !change_.tries_upgrade() && !change_.tries_revival()) faults_.blame(node, by, failure);
  if (change_.absorbs(by, failure) || faults_.retries_elsewhere(node, by, failure)) return;
  switch (by) {
    case FailedBy::Crash:
    case FailedBy::Code: return job_.supervisor.failed(failure, job_.now());
    case FailedBy::Environment: return job_.supervisor.lost(failure, job_.now());
    case FailedBy::PermanentError: return job_.supervisor.fail(describe(failure), failure.details);
  }
}

void JobRun::on_node_gone(ClusterNodeId node, const std::string& why) {
  change_.on_node_lost(node);
  faults_.on_node_gone(node);
  if (AttemptWorker* worker = job_.workers.on(node); worker != nullptr && !worker->gone) {
    worker->gone = true;
    failed(FailedBy::Environment, {"", "", why});
    end_if_gone();
  }
  advance();
}

void JobRun::on_node_returned(ClusterNodeId node) {
  change_.on_node_lost(node);
  if (const AttemptWorker* worker = job_.workers.on(node); worker != nullptr && !worker->gone) {
    const bool kill_was_sent = take_over_ ? take_over_->given_up() : job_.supervisor.phase() == JobSupervisor::Phase::Stopping;
    if (kill_was_sent) job_.send(node, job_.attempt, wire::KillWorker{});  // the first KillWorker may have been lost
    faults_.on_reconnected(node);
    failed(FailedBy::Environment, {"", "", "the connection to its node broke (" + job_.node_named(node) + ")"});
  } else if (worker == nullptr && std::ranges::count(job_.live.slots, node) > 0) {
    job_.send(node, job_.attempt, wire::KillWorker{job_.attempt});  // the dismissal of its idle worker may have been lost
  }
  advance();
}

void JobRun::on_nodes_changed() {
  if (take_over_) return take_over_->ask();
  spread_bundle();
  evacuation_.copies().doubt();  // replicas may have been on a node that is gone
  on_slots_free();
}

void JobRun::on_quarantine(const std::vector<Quarantine::Change>& changes) {
  if (take_over_) return;
  for (const Quarantine::Change& change : changes) faults_.on_quarantine(change);
  spread_bundle();
  on_slots_free();
}

void JobRun::on_slots_free() {
  if (job_.waits_for_slots) place();
  evacuation_.pursue();
  advance();
}

// ---- an attempt, from where it is placed until its workers are gone ----

void JobRun::carry_out(const effect::Begin& begin) {
  job_.attempt = begin.attempt;
  job_.workers = {};
  job_.live.figures.clear();
  job_.live.earlier.clear();
  job_.live.processes.clear();
  job_.rate_shares.restart();
  job_.live.advice.clear();
  isolating_ = begin.isolating;
  autoscaling_.restart();
  place();
}

void JobRun::place() {
  const JobRecord& job = job_.record();
  const bool nothing_to_publish = job.newest_checkpoint() == 0 && !owes();
  if (job.wish == JobWish::Cancel || (job.wish == JobWish::Stop && nothing_to_publish)) return job_.supervisor.quit();
  if (const auto obstacle = restore_.obstacle()) return slots_.wait(*obstacle);
  const auto placed = change_.place();
  if (!placed) {
    slots_.wait(placed.error());
    return spread_bundle();
  }
  slots_.take(*placed);
  job_.workers = AttemptWorkers(*placed);  // from now on, losing one of these nodes fails the attempt
  if (change_.is_prepared(job_.attempt)) job_.workers.keep_first(change_.prepared_workers());
  else job_.show(JobPhase::Starting);
  const command::BeginAttempt begin{job_.id, job_.attempt, *placed, job_.supervisor.checkpoints().newest_used(), change_.tried()};
  job_.log(begin, [this, attempt = job_.attempt](const Logged& applied) {
    if (attempt != job_.attempt) return;
    if (applied) start_workers();
    else failed(FailedBy::Environment, {"", "", applied.error().message});  // such as a node that was forgotten meanwhile
  });
}

void JobRun::start_workers() {
  if (job_.supervisor.phase() != JobSupervisor::Phase::Beginning) return end_if_gone();
  const auto prepared = change_.take_prepared();
  if (prepared.empty()) job_.generation = job_.attempt;
  // After a switch there is nothing to rewind, and the job would wait for the disks.
  if (prepared.empty()) job_.tell_nodes(wire::RewindParts{job_.newest_manifest(), retained()});
  // A node that was away while an older attempt was given up may have a worker of it. Nodes that come later hear it, too.
  for (const ClusterNodeId node : job_.environment.nodes_up()) job_.send(node, job_.attempt - 1, wire::KillWorker{});
  if (prepared.empty()) job_.tell_workers(job_.start_message(change_.plan()));
  for (const auto& [node, up] : prepared) on_worker_up(node, up);
  spread_bundle();
}

void JobRun::spread_bundle() { job_.spread_bundle(change_.plan().bundle); }

void JobRun::on_worker_up(ClusterNodeId from, const wire::WorkerUp& up) {
  job_.workers.on(from)->address = up.address;
  const JobShape shape = wire::decode_job_shape(up.shape).or_throw();
  job_.releases.needs(change_.plan().bundle, up.series);
  const bool is_first = std::exchange(shaped_in_, job_.attempt) != job_.attempt;  // the attempt before may have been another release's
  if (!is_first && (job_.live.shape != shape || shaped_records_ != up.records)) {
    if (job_.runs_apart(change_.plan())) return failed(FailedBy::Environment, {"", "", kReleasesPlanApart});
    if (job_.supervisor.phase() != JobSupervisor::Phase::Beginning) return;
    return failed(FailedBy::PermanentError,
                  {"", "", "the job has different plans on different nodes; its plan must not depend on the machine"});
  }
  job_.live.shape = shape;
  shaped_records_ = up.records;
  if (job_.supervisor.phase() != JobSupervisor::Phase::Beginning) return;
  const bool was_prepared = job_.generation != job_.attempt;  // then the change has chosen the workers
  if (is_first && !was_prepared) job_.dismiss_idle_workers(job_.workers, job_.attempt, nodes_of_tasks(shape, job_.live.slots));
  if (!job_.workers.all_up()) return;
  const CheckpointId newest = job_.record().newest_checkpoint();
  if (!uploads_.is_publishable(newest)) job_.show(JobPhase::Starting, "waiting for the upload of checkpoint " + std::to_string(newest));
  uploads_.when_publishable(newest, [this, shape, attempt = job_.attempt] {
    if (attempt == job_.attempt && job_.supervisor.phase() == JobSupervisor::Phase::Beginning) deploy_tasks(shape);
  });
}

void JobRun::deploy_tasks(const JobShape& shape) {
  const CheckpointId newest = job_.record().newest_checkpoint();
  job_.supervisor.take_shape(shape);
  job_.supervisor.restored(newest);
  const std::optional<Manifest> state = newest != 0 ? std::optional(change_.restored()) : std::nullopt;
  if (state) job_.supervisor.builds_on(*state);
  if (newest != 0) job_.environment.inform(job_.id, "continuing from checkpoint " + std::to_string(newest));
  job_.live.node_of_task = nodes_of_tasks(shape, job_.live.slots);
  for (auto& [node, deploy] : job_.deployments(job_.workers, job_.live.node_of_task, state)) {
    deploy.isolating = isolating_;
    deploy.upgraded = change_.tries_upgrade();
    job_.send(node, job_.attempt, deploy);
  }
}

void JobRun::carry_out(const effect::Go& go) {
  job_.show(JobPhase::Running);
  change_.steer();
  const auto& manifests = job_.record().manifests;
  const bool is_cut = !manifests.empty() && manifests.front().checkpoint == go.restored_from && is_cut_through_views(manifests.front());
  // An upgrade without a backfill may have dropped rows, and is undone if its first checkpoint fails.
  if (is_cut && (!change_.tries_upgrade() || change_.tries_revival())) job_.tell_workers(wire::CutComplete{go.restored_from});
  uploads_.tell_workers();
  job_.tell_workers(wire::Go{go.restored_from, kProtocols.newest});
  if (change_.tried() != 0) keep_parts();
  apply_wish(job_.record().wish);
}

void JobRun::carry_out(const effect::Kill& kill) {
  job_.waits_for_slots = false;
  if (change_.switches()) return job_.tell_workers(wire::Retire{});
  job_.show(JobPhase::Stopping);
  job_.tell_workers(wire::KillWorker{.is_clean = kill.is_clean});
  end_if_gone();
}

void JobRun::end_if_gone() {
  if (job_.workers.all_gone()) job_.supervisor.gone(job_.now());
}

void JobRun::carry_out(const effect::Warn& warn) {
  job_.live.why = warn.text;
  job_.environment.warn(job_.id, warn.text);
}

void JobRun::carry_out(const effect::Inform& news) {
  job_.live.why = news.text;
  job_.environment.inform(job_.id, news.text);
}

void JobRun::carry_out(const effect::Restarting&) {
  if (!change_.switches()) job_.live.phase = JobPhase::Restarting;
}

// ---- checkpoints ----

void JobRun::carry_out(const effect::Trigger& trigger) { layout_.trigger(trigger); }

void JobRun::carry_out(effect::Commit& commit) {
  if (const auto readable = layout_.check(commit.manifest); !readable)
    return job_.supervisor.commit_failed(commit.manifest.checkpoint, readable.error().message, job_.now());
  committing_ = commit.manifest.checkpoint;
  job_.live.regular_checkpoint = job_.supervisor.checkpoints().newest_regular();
  commit.manifest.completed_ms = job_.environment.wall_clock_ms();
  const bool is_cut = is_cut_through_views(commit.manifest);
  command::CommitCheckpoint command{job_.id, std::move(commit.manifest), commit.afterwards, {}, change_.driver().moved_bytes()};
  if (const auto pause = change_.pause()) command.pause_ms = pause->count();
  // A complete checkpoint must be published, even if the attempt has changed by then.
  job_.log(std::move(command), [this, checkpoint = committing_, is_cut](const Logged& applied) {
    if (!applied) return job_.supervisor.commit_failed(checkpoint, applied.error().message, job_.now(), applied.error().details);
    uploads_.when_publishable(checkpoint, [this, checkpoint, is_cut] {
      if (is_cut) job_.tell_workers(wire::CutComplete{checkpoint});
      std::uint64_t state_bytes = 0;
      for (const auto& [number, task] : job_.live.figures) state_bytes += task.state_bytes;
      job_.supervisor.set_state_bytes(state_bytes);
      job_.supervisor.committed(checkpoint, job_.now());
    });
  });
}

void JobRun::carry_out(const effect::Complete& complete) {
  job_.live.checkpoint_took_ms = complete.took.count();
  uploads_.tell_workers();
  uploads_.when_publishable(complete.checkpoint, [this, checkpoint = complete.checkpoint, attempt = job_.attempt] {
    if (attempt == job_.attempt) job_.tell_workers(wire::Complete{checkpoint});  // it waits only after a change of leader
  });
  if (change_.driver().hold() != complete.checkpoint) keep_parts();  // otherwise the disks are left to the successors' reads
}

void JobRun::keep_parts() { layout_.keep(retained()); }

void JobRun::carry_out(const effect::GiveUp& given_up) {
  job_.tell_workers(wire::GiveUp{given_up.checkpoint});
  const bool may_be_logged = given_up.checkpoint == committing_;  // even if this leader saw the proposal fail
  if (!may_be_logged) job_.tell_nodes(wire::DropParts{given_up.checkpoint});
}

// ---- the end ----

/// A requested savepoint whose checkpoint is complete is written first.
void JobRun::end(const JobOutcome& outcome) {
  if (savepoints_.is_to_be_written()) return job_.show(JobPhase::WritingSavepoint);
  if (!uploads_.allows_end(outcome)) return job_.show(JobPhase::Ending, "waiting for the last upload");
  ending_ = true;
  job_.show(JobPhase::Ending);
  if (job_.record().wish != JobWish::Savepoint || outcome.state == JobOutcome::State::Failed) return log_end(outcome);
  savepoints_.write_last(outcome.state, [this, last = outcome](const std::string& error) mutable {
    if (!error.empty()) last.message = "no savepoint was written: " + error;
    log_end(last);
  });
}

void JobRun::log_end(const JobOutcome& outcome) {
  const command::EndJob end{job_.id, job_.record().attempt, outcome, job_.environment.wall_clock_ms(), job_.live.totals()};
  job_.log(end, [this, outcome](const Logged& applied) {
    if (applied || job_.record().ended()) return;  // whoever applied it deletes this run
    job_.environment.warn(job_.id, "cannot record the end of the job in the cluster's log: " + applied.error().message);
    job_.retry([this, outcome] { log_end(outcome); });
  });
}

// ---- taps and the autoscaler, which are driven by the workers' metrics, twice a second ----

void JobRun::tap(const std::string& stream, double rate) {
  if (job_.live.taps[stream].renew(rate, job_.now())) change_.steer();
}

void JobRun::on_seen(const SeenRows& rows) {
  change_.on_seen(rows);
  job_.live.add_tapped(rows.tapped);
}

void JobRun::on_metrics() {
  if (!job_.runs()) return;
  if (std::erase_if(job_.live.taps, [&](const auto& tap) { return tap.second.until < job_.now(); }) > 0) change_.steer();
  change_.judge_shadow();
  share_limits();
  autoscaling_.on_metrics();
}

void JobRun::share_limits() {
  if (!job_.live.shape) return;
  std::map<std::uint32_t, SourceWork> tasks;
  for (const auto& [number, task] : job_.live.figures) tasks[number] = {task.ran_ns, task.records_read, task.limited};
  if (job_.rate_shares.observe(*job_.live.shape, job_.record().plan.rates(), tasks)) change_.steer();
}

}  // namespace weir
