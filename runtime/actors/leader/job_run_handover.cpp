// The workers of the attempt that a change needs are started while the job runs, and follow its checkpoints as coordination/handover.hpp
// says. Whatever goes wrong with them until the switch, the job does not notice.
//
//   StartWorker -> WorkerUp  (Follow -> CaughtUp)*  [tasks hold]  Retire -> WorkerGone  [BeginAttempt logged]  Deploy ... Go
#include <weir/actors/job_run.hpp>

#include <utility>

#include <weir/wire/job_shape_codec.hpp>

namespace weir {
namespace {

constexpr Duration kRetry{1000};
// Tries at preparing a change. The last one needs no memory for a second copy of the state, and no operator opened twice at once.
constexpr std::uint32_t kTries = 3;

Result<bool> may_switch_unpublished(const PlanStep& step, const LiveJob& live) {
  std::vector<OperatorFigures> operators;
  for (const auto& [task, figures] : live.figures) add_task(operators, figures.operators, task);
  const SinkChange otherwise = step.is_upgrade() ? SinkChange::NewCode : SinkChange::None;
  return weir::may_switch_unpublished(step.drop_state.empty() ? otherwise : SinkChange::StateDropped, waits_text(operators));
}

}  // namespace

/// New code gets processes of its own, so that it cannot harm the old before the switch.
void JobRun::prepare_workers(std::vector<ClusterNodeId> slots) {
  const JobRecord& job = record();
  const PendingChange& due = job.pending.front();
  if (pursued_.change != due.id) pursued_ = {due.id};
  const bool ahead = pursued_.failures + 1 < kTries;
  prepared_ = Prepared{supervisor_.reserve_attempt(), std::move(slots),
                       Handover(ahead ? Handover::Copying::Ahead : Handover::Copying::AtTheSwitch), due.step.shadow && !pursued_.compared};
  wire::StartWorker start = start_message(after(job.plan, due.step));
  start.ahead = true;
  start.within = ahead && !due.step.is_upgrade() ? attempt_ : 0;
  start.shadow = prepared_->shadow;
  tell_prepared(start);
}

void JobRun::take_from_prepared(ClusterNodeId from, const message::Packet& packet) {
  if (AttemptWorkers(prepared_->slots).on(from) == nullptr) return;
  if (prepared_->trial) take_from_shadow(from, packet);
  const bool is_upgrade = has_change_due() && record().pending.front().step.is_upgrade();
  std::string why;
  bool lasting = false;  // another try would end the same
  message::on<wire::WorkerUp>(packet, [&](const wire::WorkerUp& m) { prepared_->up.insert_or_assign(from, m); });
  message::on<wire::CaughtUp>(packet, [&](const wire::CaughtUp& m) {
    prepared_->caught_up[from] = m.bytes;
    if (prepared_->caught_up.size() == prepared_->up.size()) prepared_->handover.copied(environment_.now());
  });
  message::on<wire::WorkerFailed>(packet, [&](const wire::WorkerFailed& m) { std::tie(why, lasting) = std::pair(m.message, m.permanent); });
  message::on<wire::TaskFailed>(packet, [&](const wire::TaskFailed& m) {
    why = describe({m.operator_name, m.position, m.message});
    lasting = is_upgrade;
  });
  message::on<wire::WorkerGone>(packet, [&](const wire::WorkerGone& m) {
    why = "a worker ended: " + m.how;
    lasting = m.crashed && is_upgrade;
  });
  if (why.empty()) return switches_ ? void() : pursue_change();
  if (prepared_->attempt == attempt_) {
    drop_prepared();
    return failed(FailedBy::Surroundings, {"", "", why});
  }
  if (lasting) pursued_.failures = kTries;
  preparing_failed(why);
}

void JobRun::preparing_failed(const std::string& why) {
  if (!prepared_) return;
  drop_prepared();
  if (switches_ || !has_change_due()) return;
  if (++pursued_.failures >= kTries) return end_change(record().pending.front().id, why);
  environment_.warn(job_, "change " + std::to_string(pursued_.change) + " is prepared anew: " + why);
  move_again_ = environment_.now() + kRetry;
}

/// Takes the next step, if one is due.
void JobRun::hand_over() {
  if (prepared_->up.size() < AttemptWorkers(prepared_->slots).size() || prepared_->trial || supervisor_.ending()) return;
  const ProcessingTime now = environment_.now();
  const auto& manifests = record().manifests;
  supervisor_.set_followed(CheckpointCoordinator::Followed::Yes);
  live_.changing = prepared_->handover.hold() == 0 || prepared_->shadow ? "copying" : "switching";
  switch (prepared_->handover.next(supervisor_.checkpoints(), manifests.empty() ? nullptr : &manifests.front(), now)) {
    case Handover::Step::Wait: return;
    case Handover::Step::Checkpoint: return supervisor_.checkpoint(now);
    case Handover::Step::Copy: return deploy_prepared(Deploying::Ahead);
    case Handover::Step::Hold: return supervisor_.checkpoint(now, Barrier::Mode::Aligned, Barrier::Afterwards::Hold);
    case Handover::Step::Switch: return prepared_->shadow ? start_shadow() : switch_over();
    case Handover::Step::StartOver: drop_prepared(); return pursue_change();
  }
}

void JobRun::deploy_prepared(Deploying how) {
  const auto shape = wire::decode_job_shape(prepared_->up.begin()->second.shape);
  if (!shape) return preparing_failed(shape.error().message);
  AttemptWorkers workers(prepared_->slots);
  for (const auto& [node, up] : prepared_->up) workers.on(node)->address = up.address;
  prepared_->caught_up.clear();
  prepared_->unready = shape->tasks.size();
  wire::Follow follow{deploy_message(workers, nodes_of_tasks(*shape, prepared_->slots))};
  for (const AttemptWorker& worker : workers) {
    environment_.send(worker.node, how == Deploying::Ahead ? message::make_packet(job_, prepared_->attempt, follow)
                                                           : message::make_packet(job_, prepared_->attempt, follow.deploy));
    ++follow.deploy.self;
  }
}

void JobRun::switch_over() {
  const PendingChange& due = record().pending.front();
  live_.changing = "switching";
  if (supervisor_.owes()) {
    const auto may = may_switch_unpublished(due.step, live_);
    if (!may) return end_change(due.id, may.error().message);
    if (!*may) return;
  }
  switches_ = true;
  for (const auto& [node, bytes] : prepared_->caught_up) moved_bytes_ = moved_bytes_.value_or(0) + bytes;
  supervisor_.moves_to(prepared_->attempt, "change " + std::to_string(due.id) + " (" + due.what + ")", environment_.now());
}

/// Tasks that hold, or are about to, go on.
void JobRun::release() {
  if (!prepared_ || prepared_->handover.hold() == 0 || supervisor_.phase() != JobSupervisor::Phase::Running) return;
  tell_workers(wire::Release{prepared_->handover.hold()});
  prepared_->handover.holds_at(0);
  stands_still_.reset();
}

void JobRun::drop_prepared() {
  if (!prepared_) return;
  release();
  supervisor_.set_followed(CheckpointCoordinator::Followed::No);
  tell_prepared(wire::KillWorker{prepared_->attempt});
  const bool sampled = prepared_->trial.has_value();
  prepared_.reset();
  if (sampled) steer();
}

/// Of a node that is gone, or to which words may be lost.
void JobRun::drop_prepared_on(ClusterNodeId node) {
  if (!prepared_ || AttemptWorkers(prepared_->slots).on(node) == nullptr) return;
  drop_prepared();
  if (!switches_) move_again_ = environment_.now();
}

/// Whether the workers of the attempt that begins are there already.
bool JobRun::start_prepared() {
  const auto ready = std::exchange(prepared_, std::nullopt);
  if (!ready) return false;
  for (const auto& [node, up] : ready->up) on_worker_up(node, up);
  return true;
}

}  // namespace weir
