#include <weir/actors/embedded_change.hpp>

namespace weir {

void EmbeddedChange::pursue(const Manifest* newest, const Attempt& running) {
  JobSupervisor& supervisor = job_.supervisor;
  if (switched_ || supervisor.phase() != JobSupervisor::Phase::Running || supervisor.ending()) return;
  if (!next_) next_ = job_.spawn(wanted_);
  supervisor.set_followed(CheckpointCoordinator::Followed::Yes);
  const ProcessingTime now = steady_now();
  switch (handover_.next(supervisor.checkpoints(), newest, now)) {
    case Handover::Step::Wait: return;
    case Handover::Step::Checkpoint: return supervisor.checkpoint(now);
    case Handover::Step::Hold: return supervisor.checkpoint(now, Barrier::Mode::Aligned, Barrier::Afterwards::Hold);
    case Handover::Step::Copy:
      next_->follow(*newest);
      copy_on();
      return pursue(newest, running);
    case Handover::Step::StartOver:
      std::exchange(next_, nullptr)->kill();
      handover_ = Handover();
      return pursue(newest, running);
    case Handover::Step::Switch:
      if (supervisor.owes() && !may_switch(running)) return;
      switched_ = true;
      done_.moved_bytes = next_->preloaded_bytes();
      return supervisor.moves_to(next_->number(), "the job is changed", now);
  }
}

/// Although rows are unpublished. A sink that begins to wait for its server tells nobody, so the job looks again.
bool EmbeddedChange::may_switch(const Attempt& running) {
  constexpr Duration kBetweenLooks{100};
  const JobBoard& board = *running.board();
  std::vector<OperatorFigures> operators;
  for (std::uint32_t task = 0; task < board.task_count; ++task) add_task(operators, board.tasks[task].operators.figures(), task);
  const bool drops = plan()->options.drop_state != running.plan()->options.drop_state;
  const SinkChange otherwise = wanted_.code == PlanCode::New ? SinkChange::NewCode : SinkChange::None;
  if (may_switch_unpublished(drops ? SinkChange::StateDropped : otherwise, waits_text(operators)).or_throw()) return true;
  if (!std::exchange(look_is_due_, true)) job_.self->delayed_send(job_.self, kBetweenLooks, message::LookAtSinks{});
  return false;
}

void EmbeddedChange::copy_on() {
  if (const Manifest* piece = next_->piece()) job_.self->send(job_.writer, message::ReadPiece{next_->number(), *piece});
  else handover_.copied(steady_now());
}

void EmbeddedChange::on_piece(const message::PieceRead& read) {
  if (next_ && read.attempt == next_->number()) next_->preload(std::move(*read.state).or_throw().job);
}

void EmbeddedChange::on_preloaded(const message::Preloaded& preloaded) {
  if (next_ && next_->sent_by(preloaded.task) && next_->on_preloaded()) copy_on();
}

void EmbeddedChange::on_trigger(const Barrier& barrier, Attempt& running) {
  release(running);  // a savepoint or a stop has come between
  if (barrier.afterwards != Barrier::Afterwards::Hold) return;
  handover_.holds_at(barrier.checkpoint);
  held_since_ = steady_now();
}

void EmbeddedChange::on_go() {
  if (!switched_) return;
  done_.pause = steady_now() - held_since_;
  job_.supervisor.checkpoint(steady_now());  // with it the change is done
}

void EmbeddedChange::release(Attempt& running) {
  if (handover_.hold() != 0 && !switched_) running.tell_all(message::Release{handover_.hold()});
  handover_.holds_at(0);
}

void EmbeddedChange::end(const Result<void>& result, Attempt& running) {
  release(running);
  job_.supervisor.set_followed(CheckpointCoordinator::Followed::No);
  if (next_) next_->kill();
  wanted_.done->set_value(result ? Result<Replanned>(done_) : result.error());
}

}  // namespace weir
