#include <weir/coordination/job_change.hpp>

#include <algorithm>

#include <weir/coordination/watermark_reset.hpp>
#include <weir/dataflow/kept_view.hpp>

namespace weir {

std::uint32_t JobPlan::slots() const {
  std::uint32_t most = parallelism;
  for (const auto& [name, tasks] : operators) most = std::max(most, tasks);
  return most;
}

std::map<std::string, double> JobPlan::rates() const {
  std::map<std::string, double> all = limits;
  for (const std::string& source : paused) all[source] = 0;
  return all;
}

bool PlanStep::is_live() const {
  const bool moves = parallelism || !operators.empty() || !places.empty() || spread != Spread::AsItIs || !cuts.empty();
  return !is_upgrade() && drop_state.empty() && branches.empty() && !moves;
}

JobPlan after(JobPlan plan, const PlanStep& step) {
  if (!step.bundle.empty()) plan.bundle = step.bundle;
  if (step.links) plan.links = *step.links;
  if (!step.writes.empty()) plan.writes = step.writes;
  for (const auto& [name, value] : step.options) {
    plan.options.erase(name);
    if (value) plan.options[name] = *value;
  }
  if (step.is_upgrade()) std::erase_if(plan.drop_state, names_watermark);  // only the upgrade that asks for it resets a watermark
  if (step.is_upgrade()) std::erase_if(plan.drop_state, [](const std::string& name) { return name.starts_with(kViewPrefix); });  // likewise
  plan.drop_state.insert(plan.drop_state.end(), step.drop_state.begin(), step.drop_state.end());
  if (step.parallelism) {
    plan.parallelism = *step.parallelism;
    plan.operators.clear();
  }
  for (const auto& [name, tasks] : step.operators) plan.operators[name] = tasks;
  for (const auto& [name, cuts] : step.cuts) plan.cuts[name] = cuts;
  // Ranges are cut for a number of tasks, and alike for all operators that are joined.
  if (step.parallelism || step.is_upgrade()) plan.cuts.clear();
  for (const auto& [name, tasks] : step.operators) plan.cuts.erase(name);
  for (const auto& [sink, stream] : step.branches) {
    plan.branches.erase(sink);
    if (stream) plan.branches[sink] = *stream;
  }
  plan.autoscale = step.autoscale.value_or(plan.autoscale);
  if (step.spread == PlanStep::Spread::Anew) plan.places.clear();
  for (const auto& [slot, node] : step.places) plan.places[slot] = node;
  for (const auto& [source, rate] : step.limits) {
    plan.limits.erase(source);
    if (rate) plan.limits[source] = *rate;
  }
  for (const auto& [source, is_paused] : step.paused) {
    if (is_paused) plan.paused.insert(source);
    else plan.paused.erase(source);
  }
  if (step.checkpoint_interval) {
    plan.checkpoint_interval = step.checkpoint_interval;
    plan.adaptive_checkpoints = false;
  }
  if (step.alignment_limit) plan.alignment_limit = *step.alignment_limit;
  const std::uint32_t slots = plan.slots();
  std::erase_if(plan.places, [&](const auto& place) { return place.first >= slots; });
  return plan;
}

}  // namespace weir
