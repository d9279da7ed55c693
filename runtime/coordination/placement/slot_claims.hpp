// Decides how many free slots a job may take, so that jobs that were running have precedence over queued jobs and over growth.
//
// A job that was running is entitled to as many slots as it had, and claims those that it lacks. A claim is a number, not a set of slots,
// and restricts other jobs only beyond their own entitlement. Displaced jobs therefore cannot block each other: each takes all of its
// slots or none. Entitlements follow from the log, so a new leader finds the same ones. No job is preempted. Pure.
#pragma once

#include <weir/coordination/placement.hpp>

namespace weir {

/// How long a waiting job keeps its claim. It is enough for a reboot, and bounds the time that slots stay idle if a node never returns.
inline constexpr Duration kSlotReservation{300'000};

/// Returns 0 for a queued job: one that has never run, or that a user has started again after its end.
std::uint32_t entitled_slots(const JobRecord& job);

/// Returns the step that limits the parallelism of every operator to `slots`.
PlanStep step_to_fit(const JobPlan& plan, std::uint32_t slots);

/// The claims of the other jobs, as one job sees them. It borrows the records, so use it at once.
class SlotClaims {
 public:
  /// `nodes` are those that the job can use.
  SlotClaims(const JobRecord& job, const std::vector<PlacementNode>& nodes);

  /// Adds a job that has slots. It claims a replacement for each one that is not on an `available` node.
  void add_placed(const JobRecord& other, const std::vector<ClusterNodeId>& slots, const std::set<ClusterNodeId>& available);
  /// Adds a job that has been without slots for this long.
  void add_waiting(const JobRecord& other, Duration waited);

  /// Returns the most slots that the job may have.
  std::uint32_t allowed() const;
  /// Call it if that many slots are free. The Error names a job for which they are reserved.
  Result<void> check(std::uint32_t slots) const;
  /// Returns the slots on which a displaced autoscaled job should continue, or 0. Such jobs share the free slots in proportion to their size.
  std::uint32_t fair_share() const;

 private:
  void claim(const JobRecord& other, std::uint32_t slots);

  const JobRecord& job_;
  std::uint32_t free_ = 0;
  std::uint32_t claimed_ = 0;
  std::uint32_t autoscaled_ = 0;  // the entitlements of the other waiting jobs that can shrink
  std::vector<const JobRecord*> claimants_;
};

}  // namespace weir
