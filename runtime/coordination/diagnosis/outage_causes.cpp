#include <weir/coordination/outage_causes.hpp>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include <weir/base/error_codes.hpp>
#include <weir/coordination/job_picture.hpp>
#include <weir/coordination/phrases.hpp>
#include <weir/coordination/worker_errors.hpp>
#include <weir/dataflow/drift_gauges.hpp>

namespace weir::diagnosis {
namespace {

constexpr std::int64_t kRecentMs = 1'800'000;     // for restarts and lost nodes to count
constexpr std::int64_t kWarnForMs = 300'000;      // about an outage that the job has recovered from
constexpr std::int64_t kNoticeLossMs = 30'000;    // between the end of a node, its event and the job's lag
constexpr std::int64_t kSilentWorkerMs = 10'000;  // twenty reports
constexpr const char* kNoSlotsAdvice = "Add a node, stop another job, or lower this one's parallelism with 'weir rescale'.";

/// "the disk of '/data/out'" for "/data/out/.part-1".
std::string disk_of_path(std::string_view path) {
  if (!path.starts_with('/')) return "a disk";
  return "the disk of " + phrase::name(path.substr(0, std::max<std::size_t>(1, path.rfind('/'))));
}

/// Replaces the cause of a finding if the failure is due to a full disk, exhausted memory or a call that hangs.
void name_root_cause(Finding& finding, const Error& failure, const std::string& effect) {
  if (failure.is(error_codes::kOutOfMemory)) {
    finding.cause = Cause::MemoryLimit;
    finding.sentence =
        effect + ": " + (finding.place.vertex ? phrase::name(finding.place.operator_name) : "a worker") + " has reached the memory limit";
    finding.advice =
        "Give state a time to live or a window, use --state disk or lower --state-memory, spread the state over more nodes, or raise "
        "--worker-memory if it is set.";
  } else if (is_full_disk(failure.details)) {
    finding.cause = Cause::FullDisk;
    finding.sentence = effect + ": " + disk_of_path(failure.details->path) + " is full";
    finding.advice = "Free space on that disk.";
  } else if (failure.is(error_codes::kHang)) {
    finding.cause = Cause::BlockingCode;
    finding.sentence = effect + ": " +
                       (finding.place.vertex ? phrase::name(finding.place.operator_name) + " blocks" : "the job's code blocks or loops") +
                       " for longer than the hang timeout";
    finding.advice =
        "The job's log has the call's backtrace. Move a slow call into async or async_blocking, or raise --worker-hang-timeout.";
  } else {
    if (failure.is(error_codes::kWorkerKilled))
      finding.advice =
          "Another program has killed the worker, possibly for its memory use. Check the system log, and set --worker-memory. By default, "
          "the job fails after ten kills without a checkpoint in between.";
    return;
  }
  finding.facts.push_back(phrase::line(failure.message));
  finding.quoted.in_facts.push_back(std::exchange(finding.quoted.in_sentence, {}));
}

/// Returns the location of the operator that has failed.
Place place_of_failure(const JobObservation& job, const Error& failure) {
  for (std::uint32_t vertex = 0; job.shape != nullptr && vertex < job.shape->vertices.size(); ++vertex) {
    for (const ShapeOperator& op : job.shape->vertices[vertex].operators) {
      if (op.name == failure.details->operator_name) return {vertex, op.name, {}, {}, "failed"};
    }
  }
  return {};
}

std::string ago(const JobObservation& job, std::int64_t at_ms) { return phrase::rough_time(seconds_of(job.now_ms - at_ms)) + " ago"; }

std::optional<Finding> restarts_of(const JobObservation& job, const JobPast& past) {
  std::vector<const api::EventInfo*> restarts;
  for (const api::EventInfo& event : past.events) {
    if (event.kind == "deploy") restarts.clear();  // other code
    if (event.kind == "restart" && job.now_ms - event.at_ms <= kRecentMs) restarts.push_back(&event);
  }
  if (restarts.empty()) return std::nullopt;
  const api::EventInfo& last = *restarts.back();
  const std::int64_t age_ms = job.now_ms - last.at_ms;
  const auto count = static_cast<double>(restarts.size());
  const std::string effect = count == 1 ? "restarted " + ago(job, last.at_ms)
                                        : "restarted " + phrase::count(count, "time") + " in " +
                                              phrase::rough_time(seconds_of(job.now_ms - restarts.front()->at_ms));
  const bool recovered = job.status == "running" && (job.checkpoints.completed_ms.value_or(0) > last.at_ms || age_ms > kNoticeLossMs);
  Finding finding{
      Cause::Restarts, recovered ? Level::Warning : Level::Stuck, effect + ": " + phrase::line(last.text),
      "The leader's log lists the failures. By default, the job fails when the same failure occurs a third time. Lost nodes "
      "and connections do not count. After a failure, the job reads single records for up to 30 s, to find the one that fails."};
  const Error failure{last.text, last.details.value_or(ErrorDetails())};
  finding.place = place_of_failure(job, failure);
  finding.quoted.in_sentence = last.text;
  name_root_cause(finding, failure, effect);
  const bool is_down = job.status != "running" && job.status != "stopping" && !job.changing && age_ms <= 2 * kNoticeLossMs;
  const bool will_recur = finding.cause != Cause::Restarts && age_ms <= kWarnForMs;
  if (count == 1 && !is_down && !will_recur) return std::nullopt;
  finding.began_ms = restarts.front()->at_ms;
  finding.hold = count == 1 && !will_recur ? 2s : 0s;  // the event of a lost node may still come
  finding.linger = 0s;
  return finding;
}

std::optional<Finding> lost_node_of(const JobObservation& job, const JobPast& past) {
  const auto lost = std::find_if(past.events.rbegin(), past.events.rend(),
                                 [](const api::EventInfo& event) { return event.kind == "node" && event.node; });
  if (lost == past.events.rend() || job.now_ms - lost->at_ms > kRecentMs) return std::nullopt;
  const bool is_back = job.nodes == nullptr || job.nodes->load(*lost->node) != nullptr;
  Finding finding{Cause::LostNode, Level::Warning, phrase::node(*lost->node) + " was lost " + ago(job, lost->at_ms) + ": ",
                  is_back ? "Its log may say why." : "Bring the node back, or add another; then 'weir rebalance' spreads the job again."};
  finding.place.node = *lost->node;
  finding.began_ms = lost->at_ms;
  finding.hold = finding.linger = 0s;
  const bool behind_since = !past.had_bottleneck && past.behind_ms && std::abs(*past.behind_ms - lost->at_ms) <= kNoticeLossMs;
  const bool is_down =
      job.status != "running" && job.status != "stopping" && past.behind_ms.value_or(job.now_ms) <= lost->at_ms + kNoticeLossMs;
  if (is_down && is_back && job.checkpoints.completed_ms > lost->at_ms) return std::nullopt;  // this outage has another cause
  if (is_down) {
    finding.level = Level::Stuck;
    finding.sentence += job.status == "waiting" ? "the job waits for slots" : "the job restarts from its last checkpoint";
    if (job.status == "waiting") {
      finding.advice =
          is_back ? kNoSlotsAdvice : "Bring the node back, add another, or continue on the remaining slots with 'weir rescale'.";
    }
    if (!job.message.empty()) finding.facts.push_back(phrase::line(job.message));
    finding.quoted.in_facts = {job.message};
  } else if (behind_since) {
    const api::LagInfo lag = past.lag.value_or(api::LagInfo());
    finding.level = Level::Slow;
    finding.sentence += lag.seconds.value_or(0) >= 1 ? "the lag is " + phrase::time(*lag.seconds) : "the job has yet to catch up";
    const char* const ends = lag.seconds.value_or(0) >= 1 ? ", and will be gone in about " : ", which takes about ";
    if (lag.catch_up_s) finding.sentence += ends + phrase::rough_time(*lag.catch_up_s);
  } else {
    if (job.now_ms - lost->at_ms > (is_back ? 2 * kNoticeLossMs : kWarnForMs)) return std::nullopt;
    finding.sentence += past.behind_ms ? "the job runs again" : "the job runs again and has caught up";
    finding.of_node = true;
  }
  return finding;
}

Finding unavailable_state(const JobObservation& job) {
  return {.cause = Cause::LostNode,
          .level = Level::Stuck,
          .sentence = "waiting for state: " + phrase::line(job.message),
          .advice = job.details->hint,
          .place = {.node = job.details->subject},
          .hold = 0s,
          .linger = 0s,
          .quoted = {job.message}};
}

Finding silent_worker(const JobObservation& job, const std::string& node, const std::vector<std::uint32_t>& tasks, std::int64_t heard_ms) {
  const std::string time = phrase::time(seconds_of(job.now_ms - heard_ms));
  Finding finding{
      Cause::SilentWorker, Level::Stuck,
      "no metrics for " + time + " from " + phrase::count(static_cast<double>(tasks.size()), "task") + " on " + phrase::node(node),
      "The worker's process may be stopped, swapping or starved of processor time. Check its machine and its log."};
  const std::optional<api::HealthInfo> problem = job.nodes != nullptr ? job.nodes->problem(job.now_ms, node) : std::nullopt;
  if (problem && problem->cause == word_of(Cause::LostNode)) {
    finding.cause = Cause::LostNode;
    finding.sentence = problem->sentence + ", and runs " + phrase::count(static_cast<double>(tasks.size()), "task") + " of the job";
  } else if (problem) {
    finding.facts.push_back(problem->sentence);
  }
  finding.place.node = node;
  finding.began_ms = heard_ms;
  finding.hold = finding.linger = 0s;
  return finding;
}

/// The phrases are those of the servers. libpq reports no code for a failed connection.
const char* advice_on_server(const std::string& reason) {
  for (const char* words : {"authentication failed", "Authentication failed", "Access denied for user", "WRONGPASS", "ACCESS_REFUSED"}) {
    if (reason.find(words) == std::string::npos) continue;
    return "The server rejects the job's credentials. Correct the password's file, or the account at the server; the job then resumes "
           "without data loss. A password from the environment requires a restart of the nodes.";
  }
  return "The job resumes automatically when the server responds, without data loss.";
}

Finding suspended_view(const OperatorFigures& source, std::uint32_t vertex) {
  return {.cause = Cause::SuspendedView,
          .level = Level::Warning,
          .sentence = phrase::line(source.waits),
          .advice = "Correct the query or the data, and run ALTER MATERIALIZED VIEW. The job's other views continue.",
          .place = {.vertex = vertex, .operator_name = source.name, .mark = "suspended"}};
}

void find_absent_servers(const JobObservation& job, Findings& findings) {
  std::set<std::string> named;
  for (const auto& [task, figures] : *job.figures) {
    for (const OperatorFigures& op : figures.operators) {
      if (op.waits.empty() || task >= job.shape->tasks.size() || !named.insert(op.name).second) continue;
      const std::uint32_t vertex = job.shape->tasks[task].vertex;
      if (std::ranges::count(op.metrics, drift::kSuspended, &MetricFigures::name) > 0) {
        findings.push_back(suspended_view(op, vertex));
        continue;
      }
      const std::vector<ShapeOperator>& chain = job.shape->vertices[vertex].operators;
      const auto planned = std::ranges::find(chain, op.name, &ShapeOperator::name);
      const std::string waits = (planned == chain.end() ? phrase::name(op.name) : operator_text(*planned)) + " waits for its server";
      findings.push_back({.cause = Cause::ServerAway,
                          .level = Level::Stuck,
                          .sentence = waits + ": " + phrase::line(op.waits),
                          .advice = advice_on_server(op.waits),
                          .place = {.vertex = vertex, .operator_name = op.name, .mark = "waits for its server"},
                          .linger = 3s,
                          .against_scaling = waits});
    }
  }
}

/// Adds the faults that the leader has located. The latest fault or loss of a node explains the job's restarts and failing checkpoints, so it
/// precedes them and the earlier faults.
void add_node_faults(const JobObservation& job, const JobPast& past, Findings& findings) {
  constexpr std::int64_t kSameIncidentMs = 8000;  // between the loss of a node and the restart that it causes
  const bool has_restarts = std::ranges::count(findings, Cause::Restarts, &Finding::cause) > 0;
  Findings faults = job.faults;
  std::erase_if(faults, [&](const Finding& fault) {
    return !fault.place.node.empty() && std::ranges::any_of(findings, [&](const Finding& other) {
      return other.cause == fault.cause && other.place.node == fault.place.node && !(other.of_node && has_restarts);
    });
  });
  std::ranges::stable_sort(faults, std::greater(), &Finding::began_ms);
  const bool is_current = !faults.empty() && !faults.front().of_node;
  for (Finding& fault : faults) fault.of_node = true;
  const auto lost = std::ranges::find(findings, Cause::LostNode, &Finding::cause);
  const std::int64_t loss_ends_ms = lost == findings.end() ? 0 : lost->began_ms.value_or(0) + kSameIncidentMs;
  if (!faults.empty() && faults.front().began_ms > loss_ends_ms) {
    faults.front().of_node = false;
    if (lost != findings.end() && job.status != "waiting") {  // an earlier loss explains only a lack of slots
      faults.front().level = std::min(faults.front().level, lost->level);
      lost->level = Level::Warning;
      lost->of_node = true;
    }
    for (const Finding& other : findings) {
      const bool is_symptom =
          other.cause == Cause::Restarts || other.cause == Cause::FailingCheckpoints || other.cause == Cause::SlowCheckpoint;
      if (is_current && is_symptom) faults.front().level = std::min(faults.front().level, other.level);
    }
  } else if (lost != findings.end() && job.now_ms < loss_ends_ms + kNoticeLossMs && has_restarts) {
    const auto is_later_restart = [&](const api::EventInfo& event) { return event.kind == "restart" && event.at_ms > loss_ends_ms; };
    if (std::ranges::none_of(past.events, is_later_restart)) lost->of_node = false;
  }
  findings.insert(findings.begin(), faults.begin(), faults.end());
}

}  // namespace

Finding failure_of(const JobObservation& job, const Error& why) {
  Finding finding{Cause::Failed, Level::Failed, why.message.empty() ? "failed" : "failed: " + phrase::line(why.message),
                  "Fix the code, its input or its options. 'weir upgrade' then resumes from the job's last checkpoint."};
  finding.place = place_of_failure(job, why);
  finding.quoted.in_sentence = job.message;
  name_root_cause(finding, why, "failed");
  finding.hold = finding.linger = 0s;
  return finding;
}

void find_outages(const JobObservation& job, const JobPast& past, Findings& findings) {
  if (job.status == "waiting" && job.details.is(error_codes::kPartsUnavailable)) return findings.push_back(unavailable_state(job));
  if (std::optional<Finding> lost = lost_node_of(job, past)) findings.push_back(std::move(*lost));
  if (std::optional<Finding> restarts = restarts_of(job, past)) findings.push_back(std::move(*restarts));
  add_node_faults(job, past, findings);
  if (job.status != "waiting" || job.message.empty()) return;
  const bool has_summary = job.details.is(error_codes::kNoSlots);
  findings.push_back({.cause = Cause::NoSlots,
                      .level = Level::Stuck,
                      .sentence = "waiting for slots: " + phrase::line(has_summary ? job.details->subject : job.message),
                      .advice = job.details->hint.empty() ? kNoSlotsAdvice : job.details->hint,
                      .facts = has_summary ? std::vector{phrase::line(job.message)} : std::vector<std::string>(),
                      .hold = 2s,
                      .linger = 0s,
                      .quoted = has_summary && job.details->subject != job.message ? QuotedMessages{.in_facts = {job.message}}
                                                                                   : QuotedMessages{job.message}});
}

void find_silences(const JobObservation& job, const TaskSpans& spans, Findings& findings) {
  std::map<std::string, std::vector<std::uint32_t>> silent;  // by node
  for (std::uint32_t task = 0; task < job.shape->tasks.size(); ++task) {
    if (job.now_ms - spans.heard_ms(task) >= kSilentWorkerMs) silent[node_of(job, task)].push_back(task);
  }
  for (const auto& [node, tasks] : silent) findings.push_back(silent_worker(job, node, tasks, spans.heard_ms(tasks.front())));
  if (job.figures != nullptr) find_absent_servers(job, findings);
}

}  // namespace weir::diagnosis
