#include <weir/coordination/change_driver.hpp>

#include <utility>

namespace weir {
namespace {

// The last try copies at the switch: it needs no memory for a second copy of the state, and no operator opened twice at once.
constexpr std::uint32_t kChangeTries = 3;
constexpr Duration kBetweenChangeTries{1000};  // a disk that is full, or a node that is away, stays so for a while
constexpr Duration kBetweenLooksAtSinks{100};  // a sink that begins to wait for its server tells nobody

bool is_source_in(const JobShape& shape, const std::string& name) {
  return std::ranges::any_of(shape.vertices, [&](const ShapeVertex& vertex) {
    return vertex.operators.front().name == name && vertex.operators.front().kind == GraphNode::Kind::Source;
  });
}

}  // namespace

void ChangeDriver::begin(WantedChange wanted) {
  fall_back_to(Stage::Due);
  wanted_ = std::move(wanted);
  failures_ = 0;
  failure_.clear();
  state_.clear();
}

void ChangeDriver::enter(const std::string& state) {
  if (std::exchange(state_, state) != state) environment_.entered(state);
}

void ChangeDriver::pursue(const Manifest* newest, ProcessingTime now) {
  if (again_at_ && *again_at_ <= now) again_at_.reset();
  if (!runs() || supervisor_.ending()) return;
  if (stage_ == Stage::Due && !again_at_) prepare(now);
  if (stage_ == Stage::Copying) hand_over(newest, now);
  if (stage_ == Stage::Settling && !again_at_) {
    enter("settling");
    again_at_ = now + kBetweenChangeTries;
    supervisor_.checkpoint(now);
  }
}

std::optional<ProcessingTime> ChangeDriver::next_event() const {
  if (!runs()) return std::nullopt;
  return stage_ == Stage::Copying && !supervisor_.ending() ? earliest({again_at_, handover_.next_event()}) : again_at_;
}

void ChangeDriver::prepare(ProcessingTime now) {
  if (!failure_.empty()) environment_.warn(wanted_.name + " is being retried: " + std::exchange(failure_, {}));
  const auto copying = failures_ + 1 < kChangeTries ? Handover::Copying::Ahead : Handover::Copying::AtTheSwitch;
  handover_ = Handover(copying);
  stage_ = Stage::Preparing;
  enter("preparing");
  const Result<std::uint64_t> attempt = environment_.prepare(copying);
  if (attempt) attempt_ = *attempt;
  else undo(attempt.error().message, now);
}

void ChangeDriver::prepared() {
  if (stage_ == Stage::Preparing) stage_ = Stage::Copying;
}

void ChangeDriver::hand_over(const Manifest* newest, ProcessingTime now) {
  supervisor_.set_followed(CheckpointCoordinator::Followed::Yes);
  if (hold() == 0) enter("copying");
  // Other code may have no use for records in flight, and a shadow must begin at the same row as the job.
  const bool aligns = wanted_.new_code || wanted_.drops_state || wanted_.shadow || wanted_.drains;
  const Barrier::Mode of_round = aligns ? Barrier::Mode::Draining : Barrier::Mode::Switching;
  const bool is_ordinary = supervisor_.checkpoints().next_is_full() || handover_.is_copying();
  const Barrier::Mode of_switch = aligns ? Barrier::Mode::Aligned : Barrier::Mode::Switching;
  switch (handover_.next(supervisor_.checkpoints(), newest, now)) {
    case Handover::Step::Wait: return;
    case Handover::Step::Checkpoint: return supervisor_.checkpoint(now, is_ordinary ? Barrier::Mode::Aligned : of_round);
    case Handover::Step::Hold: return supervisor_.checkpoint(now, of_switch, Barrier::Afterwards::Hold);
    case Handover::Step::Switch: return switch_over(now);
    case Handover::Step::Copy: environment_.copy(*newest); break;  // which is over at once when all tasks stay
    case Handover::Step::StartOver: start_over(); break;
  }
  pursue(newest, now);
}

void ChangeDriver::copied(std::uint64_t bytes, ProcessingTime now) {
  moved_bytes_ = bytes;
  handover_.copied(now);
}

/// Sinks that will be replaced publish their rows first. The switch does not wait for an unavailable server, because the change may correct
/// its address; the rows are state, which the successor receives.
void ChangeDriver::switch_over(ProcessingTime now) {
  const bool publishes_first = (wanted_.new_code || wanted_.drops_state) && supervisor_.owes();
  std::vector<OperatorFigures> operators = publishes_first ? environment_.operators() : std::vector<OperatorFigures>();
  if (wanted_.drops_state)
    std::erase_if(operators, [&](const OperatorFigures& one) { return is_source_in(supervisor_.shape(), one.name); });
  const std::string waits = waits_text(operators);
  if (wanted_.shadow) {
    stage_ = Stage::Comparing;
    enter("shadowing");
  } else if (publishes_first && waits.empty()) {
    again_at_ = now + kBetweenLooksAtSinks;
  } else if (publishes_first && wanted_.drops_state) {
    undo("state cannot be dropped while rows are unpublished, and " + waits, now);
  } else {
    stage_ = Stage::Switching;
    enter("switching");
    supervisor_.moves_to(attempt_, wanted_.name, now);
  }
}

void ChangeDriver::compared() {
  wanted_.shadow = false;
  start_over();
}

void ChangeDriver::release() {
  if (hold() != 0 && runs()) environment_.release(hold());
  handover_.holds_at(0);
  held_since_.reset();
}

void ChangeDriver::failed(const std::string& why, Cause cause, ProcessingTime now) {
  if (stage_ == Stage::Switching) return environment_.drop();  // the next attempt begins without them, from the checkpoint
  const bool lasts = cause == Cause::Lasting || (cause == Cause::Code && wanted_.new_code);
  if (stage_ == Stage::Settling || lasts || ++failures_ >= kChangeTries) return undo(why, now);
  start_over();
  failure_ = why;
  again_at_ = now + kBetweenChangeTries;
}

void ChangeDriver::start_over() {
  if (stage_ > Stage::Due) fall_back_to(Stage::Due);
}

void ChangeDriver::settle() {
  stage_ = Stage::Settling;
  handover_ = Handover();
  again_at_.reset();
}

bool ChangeDriver::absorbs(const TaskFailure& failure, ProcessingTime now) {
  if (stage_ == Stage::Settling && supervisor_.phase() != JobSupervisor::Phase::Stopping) undo(describe(failure), now, failure.details);
  return undone_attempt_ == supervisor_.attempt();
}

void ChangeDriver::undo(const std::string& why, ProcessingTime now, const SharedErrorDetails& failure) {
  if (stage_ == Stage::Idle) return;
  if (stage_ == Stage::Settling) {
    undone_attempt_ = supervisor_.attempt();
    supervisor_.moves("it continues unchanged", now);
  }
  finish();
  environment_.undone(why, failure);
}

void ChangeDriver::fall_back_to(Stage stage) {
  stage_ = stage;
  release();
  supervisor_.set_followed(CheckpointCoordinator::Followed::No);
  environment_.drop();
  again_at_.reset();
  pause_.reset();
  moved_bytes_.reset();
}

void ChangeDriver::observe(const JobEffect& effect, ProcessingTime now) {
  if (const auto* trigger = std::get_if<effect::Trigger>(&effect)) {
    release();  // a savepoint or a stop has come between
    if (trigger->barrier.afterwards != Barrier::Afterwards::Hold) return;
    handover_.holds_at(trigger->barrier.checkpoint);
    held_since_ = now;
    if (stage_ == Stage::Copying && !wanted_.shadow) enter("switching");
  } else if (const auto* given_up = std::get_if<effect::GiveUp>(&effect)) {
    if (prepares()) failed("its initial checkpoint could not be taken: " + given_up->why, Cause::Passing, now);
    else if (stage_ == Stage::Due && wanted_.patient) again_at_ = now + kBetweenChangeTries;
    else if (stage_ == Stage::Settling && !wanted_.patient) undo("a checkpoint failed: " + given_up->why, now);
  } else if (std::holds_alternative<effect::Kill>(effect)) {
    if (prepares()) failed("the job failed while the change was being prepared", Cause::Passing, now);
    else if (stage_ != Stage::Switching) environment_.drop();
  } else if (std::holds_alternative<effect::Go>(effect) || std::holds_alternative<effect::Complete>(effect)) {
    if (stage_ == Stage::Due) again_at_.reset();  // the job is well again
    if (stage_ == Stage::Settling && held_since_) pause_ = now - *std::exchange(held_since_, std::nullopt);
  }
}

}  // namespace weir
