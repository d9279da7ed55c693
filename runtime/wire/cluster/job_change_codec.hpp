// Plans and changes of jobs as bytes, for cluster_state_codec. Decoding throws Failure.
#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include <weir/coordination/job_change.hpp>

namespace weir::wire {

std::vector<std::byte> encode(const JobPlan& plan);
std::vector<std::byte> encode(const PlanStep& step);
std::vector<std::byte> encode(const PendingChange& change);
std::vector<std::byte> encode(const EndedChange& change);
std::vector<std::byte> encode(const Probation& probation);

JobPlan decode_job_plan(std::span<const std::byte> bytes);
/// `what` describes its change. A step of protocol 5 gets its `public_what` from that.
PlanStep decode_plan_step(std::span<const std::byte> bytes, const std::string& what = {});
PendingChange decode_pending_change(std::span<const std::byte> bytes);
EndedChange decode_ended_change(std::span<const std::byte> bytes);
Probation decode_probation(std::span<const std::byte> bytes);

}  // namespace weir::wire
