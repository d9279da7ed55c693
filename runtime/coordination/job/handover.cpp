#include <weir/coordination/handover.hpp>

#include <algorithm>
#include <utility>

namespace weir {
namespace {

constexpr Duration kShortRound{10};         // about what the messages of a switch take anyway
constexpr Duration kLeastInterval{10'000};  // within a round: no part is dropped meanwhile, and most rounds are shorter

}  // namespace

Handover::Step Handover::next(const CheckpointCoordinator& checkpoints, const Manifest* newest, ProcessingTime now) {
  if (copies_since_) return while_copying(checkpoints, newest, now);
  if (checkpoints.under_way()) return Step::Wait;
  if (newest != nullptr && !rounds_.continues(*newest)) return Step::StartOver;
  if (newest != nullptr && newest->checkpoint == hold_) return Step::Switch;
  if (copying_ == Copying::AtTheSwitch) return Step::Hold;
  if (newest == nullptr || checkpoints.next_is_full()) return Step::Checkpoint;
  if (newest->checkpoint == seen_in_round_) return close_enough_ ? Step::Hold : Step::Checkpoint;
  seen_in_round_ = newest->checkpoint;
  rounds_.round(*newest);
  copies_since_ = now;
  plan_checkpoint(checkpoints, now);
  return Step::Copy;
}

Handover::Step Handover::while_copying(const CheckpointCoordinator& checkpoints, const Manifest* newest, ProcessingTime now) {
  const bool is_news = newest != nullptr && std::exchange(seen_in_round_, newest->checkpoint) != newest->checkpoint;
  if (is_news && !rounds_.continues(*newest)) return Step::StartOver;  // the parts that are being read will go
  if (!checkpoint_at_ || now < *checkpoint_at_) return Step::Wait;
  plan_checkpoint(checkpoints, now);
  return checkpoints.under_way() ? Step::Wait : Step::Checkpoint;
}

void Handover::plan_checkpoint(const CheckpointCoordinator& checkpoints, ProcessingTime now) {
  const std::optional<Duration> interval = checkpoints.interval();
  checkpoint_at_ = interval ? std::optional(now + std::max(*interval, kLeastInterval)) : std::nullopt;
}

void Handover::copied(ProcessingTime now) {
  if (!copies_since_) return;
  const Duration took = now - *std::exchange(copies_since_, std::nullopt);
  checkpoint_at_.reset();
  // The first round is never the last: its checkpoint may be old.
  close_enough_ = took_ && (took <= kShortRound || 4 * took > 3 * *took_);
  took_ = took;
}

}  // namespace weir
