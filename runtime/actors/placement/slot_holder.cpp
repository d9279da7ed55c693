#include <weir/actors/slot_holder.hpp>

#include <utility>

#include <weir/base/error_codes.hpp>

namespace weir {
namespace {

/// An autoscaled job shrinks at the first retry. By then a restarted daemon is back, and other displaced jobs have released their slots.
constexpr Duration kPlacementRetry{5000};

}  // namespace

void SlotHolder::take(const std::vector<ClusterNodeId>& slots) {
  job_.waits_for_slots = false;
  const std::vector<ClusterNodeId> before = std::exchange(job_.live.slots, slots);
  if (std::exchange(has_claim_, false) || (!before.empty() && before != slots)) job_.environment.slots_are_free();
}

void SlotHolder::wait(const Error& why) {
  if (!std::exchange(job_.waits_for_slots, true)) {
    since_ = job_.now();
    has_claim_ = entitled_slots(job_.record()) != 0;
    if (job_.record().attempt != 0) retry_at_ = since_ + kPlacementRetry;
  }
  job_.show(why.is(error_codes::kPartsUnavailable) ? JobPhase::WaitingForState : JobPhase::WaitingForSlots, why.message);
  job_.live.why_details = why.details;
  if (!std::exchange(job_.live.slots, {}).empty()) job_.environment.slots_are_free();
}

bool SlotHolder::tick() {
  if (const auto due = next_event(); !due || job_.now() < *due) return false;
  retry_at_ = job_.now() + kPlacementRetry;
  if (job_.now() - since_ >= kSlotReservation && std::exchange(has_claim_, false)) job_.environment.slots_are_free();
  return true;
}

}  // namespace weir
