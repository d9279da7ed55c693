#include <weir/actors/cluster_change.hpp>

#include <utility>

#include <weir/dataflow/backfill_names.hpp>
#include <weir/wire/job_shape_codec.hpp>

namespace weir {

void ClusterChange::follow_log() {
  if (driver_.stage() != Stage::Idle && !is_pending(change_.id)) driver_.finish();
  if (driver_.stage() != Stage::Idle || !is_due()) return;
  change_ = job_.record().pending.front();
  driver_.begin({.name = "change " + std::to_string(change_.id) + " (" + change_.what + ")",
                 .new_code = change_.step.is_upgrade(),
                 .drops_state = !change_.step.drop_state.empty(),
                 .shadow = change_.step.shadow.has_value(),
                 .patient = true});
  if (change_.attempt != 0) driver_.settle();  // a previous leader has already switched to it
  backfill_.reset();
  if (backfill::is_backfill(change_.step)) backfill_.emplace(change_, driver_, job_.supervisor);
}

JobPlan ClusterChange::plan() const {
  if (tried() != 0) return new_plan();
  // A new leader steers the workers before it knows the phase, and must not resume the sources of a failed plan.
  const bool fills = backfills() && (backfill_->is_deployed() || (change_.step.revives && job_.runs()));
  return fills ? backfill::plan_during(job_.record().plan, change_) : job_.record().plan;
}

JobPlan ClusterChange::new_plan() const {
  if (is_last_switch()) return after(job_.record().plan, change_.step);
  return backfill_->phase() == BackfillDriver::Phase::Leaving ? job_.record().plan : backfill::plan_during(job_.record().plan, change_);
}

Manifest ClusterChange::restored() const {
  return tried() != 0 ? new_state() : backfill::with_only(*newest(), backfills() && backfill_->is_deployed() ? change_.id : 0);
}

Manifest ClusterChange::new_state() const {
  return backfills() && is_last_switch() ? backfill::after_switch(*newest(), change_) : backfill::with_only(*newest(), 0);
}

std::optional<Duration> ClusterChange::pause() const {
  return backfills() && driver_.pause() ? std::max(*driver_.pause(), backfill_->earlier_pause()) : driver_.pause();
}

void ClusterChange::pursue_backfill() {
  const BackfillDriver::Phase before = backfill_->phase();
  backfill_->pursue(*job_.live.shape, newest(), job_.now());
  if (backfills() && backfill_->phase() == BackfillDriver::Phase::Filling && before != backfill_->phase()) entered("backfilling");
}

/// A failure of a hidden operator undoes its backfill, and a failure of the old script is the job's own.
bool ClusterChange::absorbs(FailedBy by, const TaskFailure& failure) {
  const ProcessingTime now = job_.now();
  if (absorbed_attempt_ != 0 && absorbed_attempt_ == job_.attempt) return true;
  if (!backfills()) return !(by == FailedBy::Environment && tries_revival()) && driver_.absorbs(failure, now);
  if (by == FailedBy::Environment || job_.supervisor.phase() == JobSupervisor::Phase::Stopping) return false;
  if (tried() == 0 && !backfill_->is_deployed()) return false;
  if (by == FailedBy::Code && tried() == 0 && backfill::change_of(failure.operator_name) == 0) return false;
  absorbed_attempt_ = job_.attempt;
  const bool may_pass = by == FailedBy::Crash || (by == FailedBy::Code && failure.remedy != TaskFailure::Remedy::None);
  if (may_pass && backfill_->tolerates_crash()) {
    job_.supervisor.lost(failure, now);
  } else {
    driver_.undo(describe(failure), now);
    job_.supervisor.moves("it continues unchanged", now);
  }
  return true;
}

void ClusterChange::pursue() {
  follow_log();
  const std::uint64_t filled = job_.runs() && job_.live.shape ? backfill::change_in(*job_.live.shape) : 0;
  const auto is_abandoned = [&] { return filled != 0 && (!backfills() || filled != change_.id); };
  if (!backfills() && filled == 0) driver_.pursue(newest(), job_.now());
  else if (job_.runs() && !is_abandoned()) pursue_backfill();
  if (is_abandoned() && !job_.supervisor.ending()) job_.supervisor.moves("it continues without the backfill", job_.now());
  if (driver_.stage() == Stage::Comparing && prepared_ && !prepared_->trial) start_shadow();
}

Result<std::vector<ClusterNodeId>> ClusterChange::find_slots(const JobPlan& plan, const std::vector<ClusterNodeId>& wanted) const {
  const JobRecord& job = job_.record();
  PlacementRequest request{job_.id, job.spec.name, plan.slots(), job.slots, {}, plan.places};
  std::set<ClusterNodeId> had = job_.environment.nodes_up();
  had.insert(job.slots.begin(), job.slots.end());
  for (const ClusterNodeId former : job.slots) {
    const auto keep = job_.keepers_of(former, had);
    request.holders.emplace_back(keep.begin(), keep.end());
  }
  for (std::uint32_t slot = 0; slot < wanted.size(); ++slot) request.wanted[slot] = wanted[slot];
  const std::vector<PlacementNode> nodes = job_.restoring_nodes();
  auto slots = job_.place(plan, request, nodes);
  if (const auto allowed = slots ? job_.slot_claims(plan).check(request.slots) : Result<void>(); !allowed) return allowed.error();
  if (slots || nodes.size() == job_.environment.placement_nodes(job_.id).size()) return slots;
  return slots.error().with_context("", "; nodes of the previous release cannot restore its checkpoint");
}

Result<std::vector<ClusterNodeId>> ClusterChange::would_take(const PlanStep& step) const {
  auto slots = find_slots(after(job_.record().plan, step));
  if (!slots) return slots;
  for (const auto& [slot, node] : step.places) {
    if (slot >= slots->size() || (*slots)[slot] == node) continue;
    const auto excluded = job_.environment.quarantine().exclusions(job_.id);
    return Error{job_.node_named(node) + (!excluded.empty() && excluded.front().contains(node) ? " is quarantined" : " has no free slot")};
  }
  return slots;
}

Result<std::vector<ClusterNodeId>> ClusterChange::place() {
  follow_log();
  if (backfills() && !switches() && tried() == 0 && job_.record().wish == JobWish::Run) {
    backfill_->on_restart(newest(), job_.now());
    if (backfills() && backfill_->is_deployed()) entered("backfilling");
    return find_slots(plan());
  }
  if (tries_revival()) driver_.start_over();  // its attempt was lost
  // A job that is restarting anyway, perhaps repeatedly, switches to the change at once, unless it needs a shadow run first.
  const PlanStep& step = change_.step;
  const bool may_repair = (job_.waits_for_slots || step.revives || step.options_are_read == PlanStep::Read::Anew) && !step.shadow;
  if (job_.record().wish == JobWish::Run && (switches() || (driver_.stage() == Stage::Due && may_repair))) {
    auto slots = find_slots(new_plan(), prepared_ ? prepared_->slots : std::vector<ClusterNodeId>());
    if (slots) {
      if (prepared_ && *slots != prepared_->slots) drop();  // other jobs have taken the slots meanwhile
      driver_.settle();
      return slots;
    }
    if (step.revives) return slots;
    driver_.undo(slots.error().message, job_.now());  // the old plan may still find room
  }
  driver_.start_over();
  if (backfills()) driver_.undo("the job was stopped", job_.now());
  return find_slots(job_.record().plan);
}

std::map<ClusterNodeId, wire::WorkerUp> ClusterChange::take_prepared() {
  return std::exchange(prepared_, std::nullopt).value_or(Prepared{}).up;
}

void ClusterChange::steer() {
  if (!job_.runs()) return;
  const bool sampled = prepared_ && prepared_->trial;
  const auto message = [&](const JobPlan& plan) {
    wire::Steer told{plan.options, plan.rates(), static_cast<std::uint64_t>(plan.alignment_limit.count())};
    for (const auto& [stream, tap] : job_.live.taps) told.taps[stream] = tap.rate;
    told.sample = sampled;
    return told;
  };
  job_.supervisor.set_interval(plan().checkpoint_interval, job_.now());
  wire::Steer running = message(plan());
  running.shares = job_.rate_shares.shares();
  job_.tell_workers(running);
  if (sampled && prepared_->ready == prepared_->node_of_task.size()) job_.tell(prepared_->workers, prepared_->attempt, message(new_plan()));
}

Result<void> ClusterChange::withdraw() {
  follow_log();
  if (!is_due()) return Error{"no change of job " + std::to_string(job_.id) + " is in progress"};
  if (backfills() && backfill_->withdraw(job_.now())) return {};
  if (driver_.stage() >= Stage::Switching) {
    return Error{"the job has switched to " + driver_.wanted().name + "; change it back when that is done"};
  }
  driver_.undo("it was withdrawn", job_.now());
  return {};
}

void ClusterChange::undone(const std::string& why, const SharedErrorDetails& failure) {
  warn("change " + std::to_string(change_.id) + " was undone: " + why);
  log_end({.job = job_.id, .change = change_.id, .why = why, .ended_ms = job_.environment.wall_clock_ms(), .failure = failure});
}

void ClusterChange::log_end(const command::EndChange& end) {
  job_.log(end, [this, end](const Logged&) {
    if (is_pending(end.change)) job_.retry([this, end] { log_end(end); });
  });
}

/// New code gets processes of its own, so that it cannot harm the old before the switch.
Result<std::uint64_t> ClusterChange::prepare(Handover::Copying copying) {
  const auto slots = is_last_switch() ? would_take(change_.step) : find_slots(new_plan());
  if (!slots) return slots.error();
  prepared_ = Prepared{job_.supervisor.reserve_attempt(), *slots, job_.now()};
  wire::StartWorker start = job_.start_message(new_plan());
  start.ahead = true;
  start.within = copying == Handover::Copying::Ahead && !change_.step.is_upgrade() ? job_.attempt : 0;
  start.shadow = driver_.wanted().shadow;
  job_.tell(prepared_->workers, prepared_->attempt, start);
  return prepared_->attempt;
}

/// Returns the Deploy messages of the prepared attempt.
std::map<ClusterNodeId, wire::Deploy> ClusterChange::deployments() const {
  auto all = job_.deployments(prepared_->workers, prepared_->node_of_task, newest() != nullptr ? std::optional(new_state()) : std::nullopt);
  for (auto& [node, deploy] : all) deploy.upgraded = change_.step.is_upgrade() && is_last_switch();
  return all;
}

void ClusterChange::copy(const Manifest&) {
  job_.freeze_parts();
  prepared_->caught_up.clear();
  for (const auto& [node, deploy] : deployments()) job_.send(node, prepared_->attempt, wire::Follow{deploy});
}

void ClusterChange::drop() {
  const auto dropped = std::exchange(prepared_, std::nullopt);
  if (!dropped) return;
  job_.tell(dropped->workers, dropped->attempt, wire::KillWorker{dropped->attempt});
  if (dropped->trial) steer();
}

std::vector<OperatorFigures> ClusterChange::operators() const {
  std::vector<OperatorFigures> all;
  for (const auto& [task, figures] : job_.live.figures) add_task(all, figures.operators, task);
  return all;
}

void ClusterChange::on_packet(ClusterNodeId from, const message::Packet& packet) {
  using enum ChangeDriver::Cause;
  if (prepared_->workers.on(from) == nullptr) return;
  if (prepared_->trial) take_from_shadow(from, packet);
  const ProcessingTime now = job_.now();
  message::on<wire::WorkerUp>(packet, [&](const auto& m) { on_up(from, m); });
  message::on<wire::CaughtUp>(packet, [&](const auto& m) {
    prepared_->caught_up[from] = m.bytes;
    std::uint64_t all = 0;
    for (const auto& [node, bytes] : prepared_->caught_up) all += bytes;
    if (prepared_->caught_up.size() == prepared_->workers.size()) driver_.copied(all, now);
  });
  message::on<wire::WorkerFailed>(packet, [&](const auto& m) {
    driver_.failed(m.message, m.permanent && !job_.runs_elsewhere(new_plan(), m) ? Lasting : Passing, now);
  });
  message::on<wire::TaskFailed>(packet,
                                [&](const auto& m) { driver_.failed(describe({m.operator_name, m.position, m.message}), Code, now); });
  message::on<wire::WorkerGone>(packet, [&](const auto& m) { on_gone(from, m); });
}

/// If the running code does not start on an additional node, the next try prefers other nodes.
void ClusterChange::on_gone(ClusterNodeId from, const wire::WorkerGone& gone) {
  using enum ChangeDriver::Cause;
  const bool is_failed_start = !gone.crashed && !gone.expected && !prepared_->up.contains(from);
  if (is_failed_start && !change_.step.is_upgrade() && job_.workers.on(from) == nullptr)
    job_.environment.quarantine().add({NodeFault::Kind::Start, from, 0, job_.id, {gone.how}}, job_.now());
  const std::string place = is_failed_start && job_.environment.state().nodes().size() > 1 ? " (on " + job_.node_named(from) + ")" : "";
  driver_.failed("a worker ended: " + gone.how + place, gone.crashed && !backfills() ? Code : Passing, job_.now());
}

Duration ClusterChange::waited_for(ClusterNodeId node) const {
  const bool waits = prepared_ && std::ranges::count(prepared_->workers, node, &AttemptWorker::node) > 0 && !prepared_->up.contains(node);
  return waits ? job_.now() - prepared_->began : Duration(0);
}

void ClusterChange::on_up(ClusterNodeId from, const wire::WorkerUp& up) {
  const auto differs = [&](const auto& other) { return other.second.shape != up.shape || other.second.records != up.records; };
  if (std::ranges::any_of(prepared_->up, differs) && job_.runs_apart(new_plan()))
    return driver_.failed(kReleasesPlanApart, ChangeDriver::Cause::Passing, job_.now());
  prepared_->up.insert_or_assign(from, up);
  prepared_->workers.on(from)->address = up.address;
  if (!prepared_->workers.all_up()) return;
  const auto shape = wire::decode_job_shape(up.shape);
  if (!shape) return driver_.failed(shape.error().message, ChangeDriver::Cause::Passing, job_.now());
  prepared_->node_of_task = nodes_of_tasks(*shape, prepared_->slots);
  if (std::ranges::none_of(prepared_->up, differs))
    job_.dismiss_idle_workers(prepared_->workers, prepared_->attempt, prepared_->node_of_task);
  std::erase_if(prepared_->up, [&](const auto& one) { return prepared_->workers.on(one.first) == nullptr; });
  driver_.prepared();
}

void ClusterChange::on_node_lost(ClusterNodeId node) {
  if (!prepared_ || prepared_->workers.on(node) == nullptr) return;
  if (driver_.prepares()) driver_.start_over();
  else drop();
}

/// The job holds at the checkpoint from which the shadow begins, so both are sampled from the same row on.
void ClusterChange::start_shadow() {
  prepared_->trial.emplace();
  steer();
  driver_.release();
  for (const auto& [node, deploy] : deployments()) job_.send(node, prepared_->attempt, deploy);
}

void ClusterChange::take_from_shadow(ClusterNodeId from, const message::Packet& packet) {
  message::on<wire::ReadyToOpen>(packet, [&](const auto&) { job_.send(from, prepared_->attempt, wire::Open{}); });
  message::on<wire::TaskReady>(packet, [&](const auto&) {
    if (++prepared_->ready != prepared_->node_of_task.size()) return;
    job_.supervisor.set_followed(CheckpointCoordinator::Followed::No);
    steer();
    job_.tell(prepared_->workers, prepared_->attempt, wire::Go{});
    prepared_->trial->begin(job_.now(), change_.step.shadow.value_or(Duration(0)));
  });
  message::on<SeenRows>(packet, [&](const SeenRows& rows) { prepared_->trial->add(ShadowTrial::Side::New, rows, job_.now()); });
}

void ClusterChange::on_seen(const SeenRows& rows) {
  if (prepared_ && prepared_->trial) prepared_->trial->add(ShadowTrial::Side::Old, rows, job_.now());
}

void ClusterChange::judge_shadow() {
  const auto verdict = prepared_ && prepared_->trial ? prepared_->trial->verdict(job_.now()) : std::nullopt;
  if (!verdict) return;
  if (!verdict->equal) return driver_.undo(verdict->text, job_.now());
  job_.environment.inform(job_.id, verdict->text);
  driver_.compared();
}

}  // namespace weir
