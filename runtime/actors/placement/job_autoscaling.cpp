#include <weir/actors/job_autoscaling.hpp>

#include <algorithm>
#include <utility>

namespace weir {

void JobAutoscaling::on_metrics() {
  const JobRecord& job = job_.record();
  LiveJob& live = job_.live;
  if (!job.pending.empty()) return autoscaler_.restart();  // copying and settling are not the job's load
  if (job_.now() < next_window_ || !live.shape || live.figures.size() < live.shape->tasks.size()) return;
  next_window_ = job_.now() + Autoscaler::kWindow;
  const std::uint32_t room = job_.slot_claims(job.plan).allowed();
  const std::uint32_t most = std::min({room, job.spec.key_groups, job.plan.autoscale == 0 ? room : job.plan.autoscale});
  Autoscaler::Look look{*live.shape, job.plan, {}, live.key_loads(), std::max(1U, most)};
  for (const auto& [number, task] : live.figures) {
    look.tasks.push_back(work_of(task));
    for (const auto& [vertex, key] : task.hot_keys) look.hot_keys[{vertex, key.group}] = key.text;
  }
  look.against_scaling = job_.environment.against_scaling(job_.id);
  auto change = autoscaler_.observe(look);
  live.advice = autoscaler_.advice();
  if (!change || job.plan.autoscale == 0) return;
  autoscaler_.acted();
  propose(std::move(*change));
}

void JobAutoscaling::fit_remaining_slots() {
  const JobRecord& job = job_.record();
  if (!job_.waits_for_slots || job.plan.autoscale == 0 || job.wish != JobWish::Run || !job.pending.empty()) return;
  const std::uint32_t slots = job_.slot_claims(job.plan).fair_share();
  if (slots == 0 || slots >= job.plan.slots()) return;
  propose({"parallelism " + std::to_string(job.plan.slots()) + " to " + std::to_string(slots) + " (to fit the remaining slots)",
           step_to_fit(job.plan, slots)});
}

void JobAutoscaling::propose(ProposedChange change) {
  job_.log(command::ChangeJob{.job = job_.id,
                              .what = "autoscale: " + change.what,
                              .step = std::move(change.step),
                              .asked_ms = job_.environment.wall_clock_ms(),
                              .behind = command::ChangeJob::Behind::Nobody});
}

}  // namespace weir
