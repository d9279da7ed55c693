#include <weir/coordination/running_rules.hpp>

#include <algorithm>
#include <utility>

#include <weir/base/error_codes.hpp>
#include <weir/coordination/backlog_causes.hpp>
#include <weir/coordination/drift_rules.hpp>
#include <weir/coordination/phrases.hpp>

namespace weir::diagnosis {
namespace {

/// Finds a source that skips nearly all of its rows as bad. Its format does not match the input, and the job would otherwise look idle.
void find_unreadable_input(const JobPicture& picture, Findings& findings) {
  constexpr double kNearlyAll = 0.9;
  for (std::uint32_t id = 0; id < picture.vertices.size(); ++id) {
    if (!picture.is_source(id) || !picture.vertices[id].whole) continue;
    const OperatorSum& source = picture.vertices[id].operators.front();
    const double share = source.bad_per_s > 0 ? source.bad_per_s / (source.bad_per_s + source.out_per_s) : 0;
    if (share < kNearlyAll) continue;
    findings.push_back(
        {.cause = Cause::BadRows,
         .level = Level::Warning,
         .sentence = operator_text(picture.head(id)) + " skips " + phrase::percent(share) + " of its rows: it cannot parse them",
         .advice = "The job's log says what is wrong with them. Compare the source's format with what is written to it.",
         .facts = {"it skips " + phrase::count(source.bad_per_s, "row") + " a second"},
         .place = {.vertex = id, .operator_name = picture.head(id).name, .mark = "skips bad rows"},
         .hold = 10s});  // longer than a span, in which one bad row of a quiet source looks the same
  }
}

/// Reports only one task, because all tasks that share its disk wait too.
void find_full_state_disk(const JobPicture& picture, Findings& findings) {
  for (std::uint32_t task = 0; task < picture.tasks.size(); ++task) {
    if (!picture.tasks[task]) continue;
    for (const OperatorProfile& op : picture.tasks[task]->now->chain) {
      if (op.full_disk.empty()) continue;
      const std::string node = node_of(picture.job, task);
      findings.push_back(
          {.cause = Cause::FullDisk,
           .level = Level::Stuck,
           .sentence = phrase::name(op.name) + " waits for disk space for its state: " + full_disk_text(node, {}) + " is full",
           .advice = "Free space on that disk. The job then resumes automatically, without data loss.",
           .facts = {phrase::line(op.full_disk)},
           .place = {picture.vertex_of(task), op.name, task, node, "waits for disk space"},
           .hold = 0s,
           .linger = 3s,
           .against_scaling = "a disk is full"});
      return;
    }
  }
}

}  // namespace

void RunningRules::follow_backlogs(JobPicture& picture) {
  for (std::uint32_t id = 0; id < picture.vertices.size(); ++id) {
    std::optional<Backlog>& backlog = picture.vertices[id].backlog;
    if (!backlog || !picture.vertices[id].whole) continue;
    BacklogTrend& kept = backlogs_[id];
    const bool harmless = backlog->seconds.value_or(kHarmlessLagS) < kHarmlessLagS;
    // A backlog from a burst or a pause says nothing about the job's speed, so the trend restarts after it.
    if ((kept.harmless && !harmless) || picture.limit(id) == 0.0) kept = {};
    kept.harmless = harmless;
    kept.trend.add(picture.job.now_ms, backlog->amount());
    backlog->growth_per_s = kept.trend.per_s(2500ms);
  }
}

RunningRules::Result RunningRules::find(const JobPicture& picture, Findings& findings) {
  constexpr Duration kLeastEvidence{1900};  // of all tasks, before a bottleneck is looked for
  memory_.find(picture, findings);
  watermarks_.find(picture, findings);
  find_late_data(picture, findings);
  find_unreadable_input(picture, findings);
  bad_fields_.find(picture, findings);
  find_drift(picture, findings);
  event_pace_.find(picture, findings);
  find_full_state_disk(picture, findings);
  if (!picture.covers(kLeastEvidence)) return {};
  joins_.observe(picture);
  blocked_.clear();
  const std::vector<Bottleneck> bottlenecks = find_bottlenecks(picture);
  std::optional<Explanation> pace;
  bool in_doubt = false;  // a cause may be about to show
  for (const Bottleneck& bottleneck : bottlenecks) {
    Explanation explanation = explain(picture, bottleneck, joins_);
    const bool is_first = !pace;
    if (is_first) pace = explanation;
    in_doubt = in_doubt || !explanation.only_sets_pace || bottleneck.demand == Demand::Undecided;
    // Backpressure without a busy task is reported only if no better cause is known.
    if (explanation.only_sets_pace || (explanation.finding.cause == Cause::Backpressure && !is_first)) continue;
    if (explanation.finding.cause == Cause::BlockingCode) blocked_ = explanation.finding.place.operator_name;
    const auto is_named = [&](const Finding& other) { return other.sentence == explanation.finding.sentence; };
    if (std::ranges::none_of(findings, is_named)) findings.push_back(std::move(explanation.finding));
  }
  joins_.find(picture, findings);
  find_backlogs(picture, findings);
  const api::HealthInfo good = good_.observe(picture, pace ? &bottlenecks.front() : nullptr, pace ? &*pace : nullptr);
  return {in_doubt ? std::nullopt : std::optional(good), bottlenecks.empty()};
}

Error RunningRules::explained(const Error& failure) const {
  ErrorDetails details = *failure.details;
  if (failure.is(error_codes::kHang)) {
    if (blocked_.empty()) return failure;
    details.operator_name = blocked_;  // the worker knows only the task
    return {failure.message + " (operator '" + blocked_ + "' was blocked)", details};
  }
  if (!memory_.at_limit() || failure.is(error_codes::kOutOfMemory) || is_full_disk(failure.details)) return failure;
  details.code = error_codes::kOutOfMemory.name;
  return {failure.message + " (memory was nearly used up)", details};
}

}  // namespace weir::diagnosis
