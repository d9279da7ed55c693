#include <weir/coordination/slot_claims.hpp>

#include <algorithm>

#include <weir/base/error_codes.hpp>
#include <weir/coordination/phrases.hpp>
#include <weir/dataflow/state_effects.hpp>

namespace weir {

std::uint32_t entitled_slots(const JobRecord& job) {
  if (job.attempt == 0 || job.ended()) return 0;
  if (!job.pending.empty() && job.pending.front().step.revives && job.pending.front().attempt == 0) {
    const auto is_rollback = [](const api::Note& note) { return note.code == note_code::kRolledBack; };
    if (std::ranges::none_of(job.pending.front().step.details, is_rollback)) return 0;
  }
  return std::max(job.plan.slots(), static_cast<std::uint32_t>(job.slots.size()));
}

PlanStep step_to_fit(const JobPlan& plan, std::uint32_t slots) {
  PlanStep step;
  step.parallelism = std::min(plan.parallelism, slots);
  for (const auto& [name, tasks] : plan.operators) step.operators[name] = std::min(tasks, slots);
  return step;
}

SlotClaims::SlotClaims(const JobRecord& job, const std::vector<PlacementNode>& nodes) : job_(job) {
  for (const PlacementNode& node : nodes) free_ += node.slots - std::min(node.slots, node.taken);
}

void SlotClaims::add_placed(const JobRecord& other, const std::vector<ClusterNodeId>& slots, const std::set<ClusterNodeId>& available) {
  claim(other, static_cast<std::uint32_t>(std::ranges::count_if(slots, [&](ClusterNodeId node) { return !available.contains(node); })));
}

void SlotClaims::add_waiting(const JobRecord& other, Duration waited) {
  if (waited >= kSlotReservation) return;
  claim(other, entitled_slots(other));
  if (other.plan.autoscale != 0) autoscaled_ += entitled_slots(other);
}

void SlotClaims::claim(const JobRecord& other, std::uint32_t slots) {
  if (slots == 0) return;
  claimed_ += slots;
  claimants_.push_back(&other);
}

std::uint32_t SlotClaims::allowed() const { return std::max(std::min(free_, entitled_slots(job_)), free_ - std::min(free_, claimed_)); }

Result<void> SlotClaims::check(std::uint32_t slots) const {
  if (slots <= allowed() || claimants_.empty()) return {};
  const JobRecord& first = *claimants_.front();
  const std::string others = claimants_.size() == 1 ? ", which was" : " and " + std::to_string(claimants_.size() - 1) + " more, which were";
  const std::string text = "job '" + job_.spec.name + "' needs " + phrase::count(slots, "slot") + ", but the cluster reserves " +
                           phrase::count(free_ - allowed(), "free slot") + " for job " + std::to_string(first.id) + " '" + first.spec.name +
                           "'" + others + " running before";
  const std::string hint = "Bring back or add a node, or make that job fit with 'weir rescale'. A reservation ends after " +
                           phrase::time(std::chrono::duration<double>(kSlotReservation).count()) + ".";
  return Error{text, ErrorDetails{.code = error_codes::kNoSlots, .subject = text, .hint = hint}};
}

std::uint32_t SlotClaims::fair_share() const {
  const std::uint64_t own = entitled_slots(job_);
  if (own == 0 || free_ == 0) return 0;
  return std::max(1U, static_cast<std::uint32_t>(free_ * own / (own + autoscaled_)));
}

}  // namespace weir
