#include <weir/coordination/handover.hpp>

#include <utility>

namespace weir {
namespace {

constexpr Duration kShortRound{10};  // about what the messages of a switch take anyway

}  // namespace

Handover::Step Handover::next(const CheckpointCoordinator& checkpoints, const Manifest* newest, ProcessingTime now) {
  if (copies_since_ || checkpoints.under_way()) return Step::Wait;
  if (newest != nullptr && !rounds_.continues(*newest)) return Step::StartOver;
  if (newest != nullptr && newest->checkpoint == hold_) return Step::Switch;
  if (copying_ == Copying::AtTheSwitch) return Step::Hold;
  if (newest == nullptr || checkpoints.next_is_full()) return Step::Checkpoint;
  if (newest->checkpoint == followed_) return close_enough_ ? Step::Hold : Step::Checkpoint;
  followed_ = newest->checkpoint;
  rounds_.round(*newest);
  copies_since_ = now;
  return Step::Copy;
}

void Handover::copied(ProcessingTime now) {
  if (!copies_since_) return;
  const Duration took = now - *std::exchange(copies_since_, std::nullopt);
  // The first round is never the last: its checkpoint may be old.
  close_enough_ = took_ && (took <= kShortRound || 4 * took > 3 * *took_);
  took_ = took;
}

}  // namespace weir
