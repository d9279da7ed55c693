#include <weir/actors/job_run.hpp>

#include <algorithm>

namespace weir {

void JobRun::carry_out(const effect::Trigger& trigger) {
  const Barrier& barrier = trigger.barrier;
  const auto mode = static_cast<std::uint8_t>(barrier.mode);
  wire::Trigger told{barrier.checkpoint, barrier.parent, mode, static_cast<std::uint8_t>(barrier.afterwards), {}};
  const std::set<ClusterNodeId> usable = failed_disks_.usable(staying(), environment_.now());
  departures_.began(barrier.checkpoint, barrier.parent == 0, usable, environment_.nodes_draining());
  release();  // a savepoint or a stop has come between
  if (barrier.afterwards == Barrier::Afterwards::Hold && prepared_) {
    prepared_->handover.holds_at(barrier.checkpoint);
    stands_still_ = environment_.now();
  } else if (barrier.afterwards == Barrier::Afterwards::Hold) {
    tell_workers(wire::Release{barrier.checkpoint});
  }
  taking_ = barrier.mode == Barrier::Mode::Savepoint && wants_savepoint() ? barrier.checkpoint : 0;
  for (const AttemptWorker& worker : workers_) {
    if (worker.gone) continue;
    told.keepers = keepers(job_, worker.node, usable, record().spec.replication);
    environment_.send(worker.node, message::make_packet(job_, attempt_, told));
  }
}

void JobRun::carry_out(effect::Commit& commit) {
  committing_ = commit.manifest.checkpoint;
  commit.manifest.completed_ms = environment_.wall_clock_ms();
  const CheckpointId checkpoint = commit.manifest.checkpoint;
  // Whatever attempt it is by then: what is complete is to be published.
  auto done = [this, checkpoint, alive = std::weak_ptr(alive_)](const Logged& applied) {
    if (alive.expired()) return;
    if (applied) supervisor_.committed(checkpoint, environment_.now());
    else supervisor_.commit_failed(checkpoint, applied.error().message, environment_.now());
    carry_out();
  };
  const auto pause = stood_still_ ? std::optional<std::int64_t>(stood_still_->count()) : std::nullopt;
  environment_.propose(command::CommitCheckpoint{job_, std::move(commit.manifest), commit.afterwards, pause, moved_bytes_},
                       std::move(done));
}

void JobRun::carry_out(const effect::Complete& complete) {
  live_.checkpoint_took_ms = complete.took.count();
  tell_workers(wire::Complete{complete.checkpoint});
  const JobRecord& job = record();
  const bool holds = prepared_ && prepared_->handover.hold() == complete.checkpoint;
  if (!holds) keep_parts();  // otherwise disks have what successors wait for
  departures_.completed(complete.checkpoint);
  if (job.wish != JobWish::Run || job.ending != 0) return;
  if (all_released() && is_to_move()) move_off();
  prepare_to_move();
  take_savepoint();
  pursue_change_after_checkpoint();
}

void JobRun::keep_parts() {
  if (!record().manifests.empty()) tell_nodes(wire::KeepParts{newest_manifest(), retained()});
}

void JobRun::carry_out(const effect::GiveUp& given_up) {
  tell_workers(wire::GiveUp{given_up.checkpoint});
  const bool may_be_logged = given_up.checkpoint == committing_;  // though this leader was told that it is not
  if (!may_be_logged) tell_nodes(wire::DropParts{given_up.checkpoint});
  constexpr Duration kRetry{1000};
  if (!all_released() || !record().pending.empty()) move_again_ = environment_.now() + kRetry;
  if (taking_ == given_up.checkpoint && taking_ != 0) savepoint_failed(given_up.why);
  else take_savepoint();
  preparing_failed("no checkpoint could be taken to begin it with: " + given_up.why);
}

/// Nodes that are up and not to end; if all are to end, those.
std::set<ClusterNodeId> JobRun::staying() const {
  std::set<ClusterNodeId> up = environment_.nodes_up();
  std::set<ClusterNodeId> staying = up;
  for (const ClusterNodeId node : environment_.nodes_draining()) staying.erase(node);
  return staying.empty() ? up : staying;
}

bool JobRun::needs(ClusterNodeId node) const {
  const auto runs = [&](const AttemptWorker& worker) { return worker.node == node && !worker.gone; };
  const bool has_checkpoint = record().newest_checkpoint() != 0 || supervisor_.checkpoints().under_way();  // which may be logged already
  return std::any_of(workers_.begin(), workers_.end(), runs) || (has_checkpoint && !departures_.released(node));
}

/// Whether no node that is to end keeps what is not to be missed.
bool JobRun::all_released() const {
  return departures_.all_released(environment_.nodes_draining());
}

/// Before nodes end: a full checkpoint of which they keep nothing. When it is complete, what runs on them moves.
void JobRun::prepare_to_move() {
  const bool released = all_released();
  if (released && (!is_to_move() || vacating_ == Vacating::Asked || has_change_due())) return;
  if (!released) supervisor_.require_full();
  supervisor_.checkpoint(environment_.now());
}

/// By a change: any will do, since none places tasks on such nodes. Where there is no room for one, or it fails, by a restart.
void JobRun::move_off() {
  if (vacating_ == Vacating::Asked || has_change_due()) return;
  command::ChangeJob change{.job = job_, .what = "moved off a node that ends", .step = {}, .asked_ms = environment_.wall_clock_ms()};
  change.step.spread = PlanStep::Spread::Vacate;
  if (vacating_ == Vacating::Tried || !would_take(change.step)) {
    stands_still_ = environment_.now();
    return supervisor_.moves("a node that runs a part of it is to end; it moves", environment_.now());
  }
  vacating_ = Vacating::Asked;
  log(std::move(change), [this](const Logged&) {
    vacating_ = Vacating::Tried;
    prepare_to_move();
  });
}

/// Whether one of its workers is on a node that is to end, and another node could take its place.
bool JobRun::is_to_move() const {
  const std::set<ClusterNodeId> draining = environment_.nodes_draining();
  if (draining.empty() || environment_.placement_nodes(job_).empty()) return false;
  const auto moves = [&](const AttemptWorker& worker) { return !worker.gone && draining.contains(worker.node); };
  return std::any_of(workers_.begin(), workers_.end(), moves);
}

}  // namespace weir
