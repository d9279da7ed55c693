#include <weir/coordination/backfill_driver.hpp>

#include <algorithm>

namespace weir {
namespace {

// Checkpoints report the progress. Their interval is a tenth of the time so far, within these bounds.
constexpr Duration kShortestProgressInterval{50};
constexpr Duration kLongestProgressInterval{10'000};
constexpr std::uint32_t kMostBackfillCrashes = 5;  // fewer than the losses that fail a job
constexpr const char* kBackfillWithdrawn = "it was withdrawn";

}  // namespace

BackfillDriver::BackfillDriver(const PendingChange& change, ChangeDriver& driver, JobSupervisor& supervisor)
    : change_(change.id),
      revives_(change.step.revives),
      driver_(driver),
      supervisor_(supervisor),
      phase_(change.attempt != 0 ? Phase::Switching : Phase::Entering) {}

void BackfillDriver::enter(Phase phase, ProcessingTime now) {
  phase_ = phase;
  checkpoint_at_.reset();
  began_ = began_.value_or(now);
  driver_.begin(driver_.wanted());
}

bool BackfillDriver::is_deployed() const {
  const bool has_switched = driver_.stage() == ChangeDriver::Stage::Settling;
  return phase_ == Phase::Entering ? has_switched : !has_switched;
}

void BackfillDriver::pursue(const JobShape& shape, const Manifest* newest, ProcessingTime now) {
  const bool has_switched = driver_.stage() == ChangeDriver::Stage::Settling;
  if (phase_ == Phase::Entering && backfill::change_in(shape) == change_) {
    earlier_pause_ = driver_.pause().value_or(Duration(0));
    enter(Phase::Filling, now);
  } else if (phase_ == Phase::Leaving && has_switched) {
    driver_.start_over();  // so that undoing the change does not restart the job
    return driver_.undo(kBackfillWithdrawn, now);
  } else if (phase_ == Phase::Switching && newest != nullptr && newest->checkpoint == driver_.hold() &&
             !backfill::has_caught_up(*newest, change_)) {
    rejected_ = newest->checkpoint;
    earlier_pause_ = std::max(earlier_pause_, now - running_at_.value_or(now));
    enter(Phase::Filling, now);
  }
  if (driver_.hold() == 0) running_at_ = now;
  if (phase_ == Phase::Filling && withdrawn_) enter(Phase::Leaving, now);
  const bool awaits_delivery = phase_ == Phase::Entering && newest != nullptr && backfill::has_undelivered_rows(*newest);
  if (phase_ == Phase::Filling || awaits_delivery) fill(newest, now);
  else checkpoint_at_.reset();
  if (phase_ != Phase::Filling && !awaits_delivery) driver_.pursue(newest, now);
}

void BackfillDriver::fill(const Manifest* newest, ProcessingTime now) {
  const bool is_current = newest != nullptr && newest->attempt == supervisor_.attempt() && newest->checkpoint != rejected_;
  if (is_current && backfill::has_caught_up(*newest, change_)) return enter(Phase::Switching, now);
  if (checkpoint_at_ && now < *checkpoint_at_) return;
  if (checkpoint_at_) supervisor_.checkpoint(now);
  began_ = began_.value_or(now);
  checkpoint_at_ = now + std::clamp((now - *began_) / 10, kShortestProgressInterval, kLongestProgressInterval);
}

std::optional<ProcessingTime> BackfillDriver::next_event() const {
  if (supervisor_.phase() != JobSupervisor::Phase::Running) return std::nullopt;
  return checkpoint_at_ ? checkpoint_at_ : driver_.next_event();
}

void BackfillDriver::on_restart(const Manifest* newest, ProcessingTime now) {
  const bool may_fill = newest == nullptr ? revives_ : !backfill::has_undelivered_rows(*newest);
  enter(may_fill ? Phase::Filling : Phase::Entering, now);
  if (withdrawn_) driver_.undo(kBackfillWithdrawn, now);
}

bool BackfillDriver::tolerates_crash() { return ++crashes_ <= kMostBackfillCrashes; }

bool BackfillDriver::withdraw(ProcessingTime now) {
  const bool switches = driver_.stage() >= ChangeDriver::Stage::Switching;
  if (phase_ == Phase::Switching && switches) return false;
  withdrawn_ = true;
  if (switches) return true;
  if (phase_ == Phase::Entering || supervisor_.phase() != JobSupervisor::Phase::Running) driver_.undo(kBackfillWithdrawn, now);
  else if (phase_ != Phase::Leaving) enter(Phase::Leaving, now);
  return true;
}

}  // namespace weir
