#include <weir/coordination/job_monitor.hpp>

#include <algorithm>
#include <utility>

#include <weir/coordination/checkpoint_causes.hpp>
#include <weir/coordination/job_flow.hpp>
#include <weir/coordination/outage_causes.hpp>
#include <weir/coordination/phrases.hpp>
#include <weir/coordination/running_rules.hpp>
#include <weir/coordination/verdict.hpp>

namespace weir {
namespace diagnosis {
namespace {

constexpr std::int64_t kLongPauseMs = 4000;     // between two observations; the leader itself was stalled
constexpr std::int64_t kLeaderSkewMs = 10'000;  // times that are ahead of the clock by less do little harm
constexpr std::size_t kMostUnsentSteps = 12;
constexpr std::size_t kMostEventCharacters = 1000;

bool is_over(const std::string& status) {
  return status == "finished" || status == "stopped" || status == "cancelled" || status == "failed";
}

/// Backpressure without a busy task may come from a node that is about to be lost.
bool is_own_bottleneck(const std::string& word) {
  const std::optional<Cause> cause = cause_named(word);
  return cause && is_bottleneck(*cause) && cause != Cause::Backpressure;
}

/// Returns the health of a job that is not running, for when no cause is shown.
api::HealthInfo status_health(const JobObservation& job) {
  if (is_over(job.status)) return {.level = "ended", .sentence = job.status};
  const std::string doing = job.changing && job.status != "stopping" ? "changing its plan" : job.status;
  return {.sentence = job.message.empty() ? doing : doing + ": " + phrase::line(job.message)};
}

}  // namespace
}  // namespace diagnosis

struct JobMonitor::Parts {
  /// The clock may have been set back, or be behind that of the previous leader. Events from the future would count as recent and mask new
  /// ones, so they are dropped, and the diagnosis starts anew.
  void forget_future(std::int64_t now_ms) {
    const std::int64_t limit_ms = now_ms + diagnosis::kLeaderSkewMs;
    const bool was_set_back = std::max(observed_ms, step_ms) > limit_ms;
    if (!was_set_back && (history.events().empty() || history.events().back().at_ms <= limit_ms)) return;
    JobHistory past;
    for (HistoryStep& step : history.steps()) {
      step.events.clear();
      if (step.at_ms <= now_ms) past.add(step);
    }
    for (const api::EventInfo& event : history.events()) {
      if (event.at_ms <= now_ms) past.add(event);
    }
    history = std::move(past);
    std::erase_if(unsent_events, [&](const api::EventInfo& event) { return event.at_ms > now_ms; });
    if (!was_set_back) return;
    step_ms = 0;
    verdict = {};
    running_ms.reset();
    behind_ms.reset();
  }

  /// Discards the collected metrics when their counters restart.
  void notice_changes(const JobObservation& job, bool runs) {
    const bool new_plan = job.shape != nullptr && shape != *job.shape;
    if ((new_plan && shape) || (diagnosis::is_over(job.status) && status != job.status)) verdict.withdraw();
    if (new_plan) shape = *job.shape;
    if (!runs) {
      running_ms.reset();
    } else if (new_plan || !running_ms || attempt != job.attempt) {
      running_ms = job.now_ms;
      spans.restart(job.now_ms, job.shape->tasks.size());
      rules = {};
    }
    if (led && std::abs(job.now_ms - observed_ms) > diagnosis::kLongPauseMs) {
      spans.excuse(job.now_ms);
      verdict.skip(job.now_ms - observed_ms - JobMonitor::kInterval.count());
    }
    led = true;
    attempt = job.attempt;
    status = job.status;
    observed_ms = job.now_ms;
  }

  /// Computes the flow and the findings of a running job. Returns the health to report if no cause is shown.
  std::optional<api::HealthInfo> measure(const JobObservation& job, diagnosis::Findings& findings) {
    const std::map<std::uint32_t, wire::TaskFigures> none;
    diagnosis::JobPicture picture(job, spans.observe(job.now_ms, job.figures != nullptr ? *job.figures : none));
    rules.follow_backlogs(picture);
    flow = flow_of(picture);
    add_state_on_disk(picture, on_disk);
    diagnosis::find_silences(job, spans, findings);
    checkpoints.find(job, *running_ms, findings);
    const auto [otherwise, keeps_up] = rules.find(picture, findings);
    if (keeps_up) behind_ms = *keeps_up ? std::nullopt : std::optional(behind_ms.value_or(job.now_ms));
    had_bottleneck = behind_ms && (had_bottleneck || diagnosis::is_own_bottleneck(verdict.health().cause.value_or("")));
    if (otherwise || verdict.health().level == "ok") return otherwise;
    return api::HealthInfo{.sentence = "running, with too few metrics for a diagnosis yet"};
  }

  void note(api::EventInfo event) {
    event.text = phrase::line(event.text, diagnosis::kMostEventCharacters);
    event.public_text = phrase::line(event.public_text.value_or(""), diagnosis::kMostEventCharacters);
    if (event.kind == "restart") {
      const Error failure = rules.explained({event.text, event.details.value_or(ErrorDetails())});
      event.text = failure.message;
      event.details = *failure.details;
    }
    history.add(event);
    if (unsent_events.size() < JobHistory::kMostEvents) unsent_events.push_back(std::move(event));
  }

  /// Marks on the charts where a cause comes and goes.
  void note_health(std::int64_t now_ms) {
    const api::HealthInfo& health = verdict.health();
    if (!health.cause && health.level != "ok") return;
    if (std::exchange(noted_cause, health.cause.value_or("")) != health.cause.value_or("")) note({now_ms, "health", health.sentence});
  }

  /// Creates a history step when one is due, and immediately for new events, which the next leader's diagnosis needs.
  void make_step(const JobObservation& job) {
    const std::int64_t at_ms = job.now_ms - job.now_ms % JobHistory::kStep.count();
    const bool due = at_ms != step_ms && !diagnosis::is_over(job.status);
    if (!due && unsent_events.empty()) return;
    const api::HealthInfo& health = verdict.health();
    HistoryStep step{.at_ms = at_ms, .cause = health.cause.value_or(""), .cause_since_ms = health.since_ms.value_or(0)};
    if (due) put_values(step, flow, job);
    history.add(step);
    step_ms = at_ms;
    step.events = std::exchange(unsent_events, {});
    if (unsent.size() == diagnosis::kMostUnsentSteps) unsent.erase(unsent.begin());
    unsent.push_back(std::move(step));
  }

  std::optional<JobShape> shape;
  std::uint64_t attempt = 0;
  std::string status;
  std::int64_t observed_ms = 0;
  bool led = false;                        // it has observed since it last adopted a newer step
  std::optional<std::int64_t> running_ms;  // since when the attempt has been seen to run
  std::optional<std::int64_t> behind_ms;   // this and the next: as JobPast has them
  bool had_bottleneck = false;
  diagnosis::TaskSpans spans;
  diagnosis::RunningRules rules;
  diagnosis::CheckpointWatch checkpoints;
  diagnosis::Verdict verdict;
  diagnosis::JobFlow flow;
  std::vector<std::string> on_disk;  // facts from the last observation
  std::string checkpoint_wait;
  JobHistory history;
  std::int64_t step_ms = 0;  // of the newest step that was made or adopted
  std::string noted_cause;
  std::vector<api::EventInfo> unsent_events;
  std::vector<HistoryStep> unsent;
};

JobMonitor::JobMonitor() : parts_(std::make_unique<Parts>()) {}
JobMonitor::JobMonitor(JobMonitor&&) noexcept = default;
JobMonitor& JobMonitor::operator=(JobMonitor&&) noexcept = default;
JobMonitor::~JobMonitor() = default;

void JobMonitor::observe(const JobObservation& job) {
  Parts& parts = *parts_;
  const bool runs = job.status == "running" && job.shape != nullptr;
  parts.forget_future(job.now_ms);
  parts.notice_changes(job, runs);
  parts.checkpoint_wait = diagnosis::checkpoint_wait(job);
  parts.on_disk.clear();
  diagnosis::Findings findings;
  std::optional<api::HealthInfo> otherwise;
  if (runs) {
    otherwise = parts.measure(job, findings);
  } else {
    JobObservation planned = job;
    planned.shape = parts.shape ? &*parts.shape : nullptr;
    parts.flow = parts.shape ? flow_of(diagnosis::JobPicture(planned, {})) : diagnosis::JobFlow();
    parts.behind_ms = parts.behind_ms.value_or(job.now_ms);
    otherwise = diagnosis::status_health(job);
  }
  if (job.status == "failed") findings.push_back(diagnosis::failure_of(job, parts.rules.explained({job.message, job.details})));
  if (!diagnosis::is_over(job.status))
    diagnosis::find_outages(job, {parts.history.events(), parts.behind_ms, parts.flow.rates.lag, parts.had_bottleneck}, findings);
  for (diagnosis::Finding& finding : findings) finding.facts.insert(finding.facts.end(), parts.on_disk.begin(), parts.on_disk.end());
  parts.verdict.observe(job.now_ms, std::move(findings), otherwise, runs || diagnosis::is_over(job.status) ? "" : job.message);
  parts.note_health(job.now_ms);
  parts.make_step(job);
}

void JobMonitor::note(api::EventInfo event) { parts_->note(std::move(event)); }

const api::HealthInfo& JobMonitor::health() const { return parts_->verdict.health(); }

api::HealthInfo JobMonitor::health_beside(const std::string& message) const {
  api::HealthInfo info = health();
  if (!message.empty()) info.message_in = parts_->verdict.quoted().place_of(message);
  return info;
}

api::JobRates JobMonitor::rates() const { return parts_->flow.rates; }

api::FlowInfo JobMonitor::flow() const { return parts_->flow.graph; }

api::TaskFlow JobMonitor::task(std::uint32_t task) const {
  return task < parts_->flow.tasks.size() ? parts_->flow.tasks[task] : api::TaskFlow();
}

const std::string& JobMonitor::checkpoint_wait() const { return parts_->checkpoint_wait; }

const std::string& JobMonitor::against_scaling() const { return parts_->verdict.against_scaling(); }

api::HistoryInfo JobMonitor::history(std::int64_t from_ms, std::optional<std::uint32_t> vertex) const {
  const std::vector<api::VertexFlow>& vertices = parts_->flow.graph.vertices;
  const auto occupied = [](const api::VertexFlow& one) { return one.time ? 1 - one.time->idle - one.time->backpressured : 0; };
  if (!vertex) vertex = health().vertex;
  if (!vertex && !vertices.empty()) vertex = std::ranges::max_element(vertices, {}, occupied)->id;
  if (!vertex || *vertex >= vertices.size()) return parts_->history.since(from_ms);
  api::HistoryInfo info = parts_->history.since(from_ms, vertices[*vertex].operators.front().name);
  info.vertex = vertex;
  return info;
}

const JobHistory& JobMonitor::kept() const { return parts_->history; }

std::vector<HistoryStep> JobMonitor::take_steps() { return std::exchange(parts_->unsent, {}); }

void JobMonitor::adopt(const HistoryStep& step) {
  Parts& parts = *parts_;
  parts.history.add(step);
  if (step.at_ms < parts.step_ms || step.at_ms <= parts.observed_ms) return;
  parts.step_ms = step.at_ms;
  parts.noted_cause = step.cause;
  parts.verdict = {};  // of a time when this node led
  parts.rules = {};
  parts.led = false;
  parts.running_ms.reset();
  const std::optional<diagnosis::Cause> cause = diagnosis::cause_named(step.cause);
  parts.had_bottleneck = diagnosis::is_own_bottleneck(step.cause);
  parts.behind_ms = parts.had_bottleneck ? std::optional(step.cause_since_ms) : std::nullopt;
  if (cause) parts.verdict.inherit(*cause, step.cause_since_ms, step.at_ms);
}

}  // namespace weir
