#include <weir/actors/evacuation.hpp>

namespace weir {

bool Evacuation::needs(ClusterNodeId node) const {
  const auto runs = [&](const AttemptWorker& worker) { return worker.node == node && !worker.gone; };
  // A checkpoint that is under way may be logged already.
  const bool has_checkpoint = job_.record().newest_checkpoint() != 0 || job_.supervisor.checkpoints().under_way();
  return std::ranges::any_of(job_.workers, runs) || (has_checkpoint && !departures_.released(node));
}

/// True if a worker is on a draining node, another node could replace it, and no change is about to move it. Any change will do, because
/// none places tasks on draining nodes.
bool Evacuation::is_to_move() const {
  const std::set<ClusterNodeId> draining = job_.environment.nodes_draining();
  const auto moves = [&](const AttemptWorker& worker) { return !worker.gone && draining.contains(worker.node); };
  if (vacating_ == Vacating::Asked || change_.is_due()) return false;
  return std::ranges::any_of(job_.workers, moves) && !job_.nodes_for(job_.record().plan).empty();
}

void Evacuation::pursue() {
  if (!all_released() && copies_.is_at_work()) return;
  if (!all_released() && !copies_.awaits_checkpoint() && !job_.supervisor.checkpoints().needs_full()) copies_.doubt();
  if (!all_released() || is_to_move()) job_.supervisor.checkpoint(job_.now());
}

void Evacuation::on_repaired(const std::set<ClusterNodeId>& keepers) {
  std::set<ClusterNodeId> spared = job_.environment.nodes_draining();
  std::erase_if(spared, [&](ClusterNodeId node) { return keepers.contains(node); });
  departures_.release(std::move(spared));
  pursue();
}

void Evacuation::observe(const JobEffect& effect) {
  copies_.observe(effect);
  if (const auto* trigger = std::get_if<effect::Trigger>(&effect)) {
    const Barrier& barrier = trigger->barrier;
    departures_.began(barrier.checkpoint, barrier.parent == 0 && barrier.base == 0, job_.usable(), job_.environment.nodes_draining());
  } else if (const auto* complete = std::get_if<effect::Complete>(&effect)) {
    departures_.completed(complete->checkpoint);
    if (job_.record().wish == JobWish::Run && job_.record().ending == 0 && all_released() && is_to_move()) move_off();
    pursue();
  } else if (std::holds_alternative<effect::GiveUp>(effect)) {
    job_.retry([this] { pursue(); });
  } else if (std::holds_alternative<effect::Go>(effect)) {
    vacating_ = Vacating::No;
    if (const auto since = std::exchange(restarts_since_, std::nullopt)) job_.log(change({}, (job_.now() - *since).count()));
    pursue();
  }
}

/// A move by a restart is listed among the job's changes, too: as one without a step, once its pause is known.
command::ChangeJob Evacuation::change(const PlanStep& step, std::int64_t pause_ms) const {
  return {.job = job_.id,
          .what = "moved off a draining node",
          .step = step,
          .asked_ms = job_.environment.wall_clock_ms(),
          .pause_ms = pause_ms};
}

void Evacuation::move_off() {
  PlanStep vacate;
  vacate.spread = PlanStep::Spread::Vacate;
  if (vacating_ == Vacating::Tried || !change_.would_take(vacate)) {
    restarts_since_ = job_.now();
    return job_.supervisor.moves("a node that runs some of its tasks is draining; moving the job", job_.now());
  }
  vacating_ = Vacating::Asked;
  job_.log(change(vacate, 0), [this](const Logged&) {
    if (vacating_ == Vacating::Asked) vacating_ = Vacating::Tried;
    pursue();
  });
}

}  // namespace weir
