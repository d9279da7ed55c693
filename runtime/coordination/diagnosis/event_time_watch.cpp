#include <weir/coordination/event_time_watch.hpp>

#include <algorithm>

#include <weir/coordination/phrases.hpp>

namespace weir::diagnosis {
namespace {

constexpr std::int64_t kLeastSilenceMs = 10'000;
constexpr std::int64_t kMaxSilenceTimeoutMs = 60'000;
constexpr std::int64_t kLongSilenceMs = 300'000;  // after which any record elsewhere is evidence
constexpr std::uint64_t kRecordsPerSplit = 10;    // elsewhere, so that an even spread gives a split none only once in 20,000 times

/// The input of all sources upstream of a vertex.
struct Inflow {
  std::uint64_t records_read = 0;
  std::uint64_t splits = 0;
  bool held_up = false;  // a source has records that it does not read, as with max_drift
  bool whole = true;
};

Inflow inflow_of(const JobPicture& picture, std::uint32_t vertex) {
  Inflow inflow;
  for (const std::uint32_t id : picture.upstream(vertex)) {
    const VertexPicture& one = picture.vertices[id];
    inflow.whole = inflow.whole && one.whole;
    if (one.backlog && !picture.limit(id))
      inflow.held_up = inflow.held_up || one.backlog->seconds.value_or(0) >= seconds_of(kLeastSilenceMs);
    for (const std::uint32_t task : one.tasks) {
      inflow.records_read += picture.tasks[task]->now->records_read;
      for (const OperatorProfile& op : picture.tasks[task]->now->chain)
        inflow.splits += op.event_time ? std::max(1U, op.event_time->splits) : 0;
    }
  }
  return inflow;
}

/// The operator that generates the lowest watermark, or a source that generates none.
struct Holder {
  std::uint32_t task = 0;
  std::size_t op = 0;
  EventTimeFigures figures = {};
};

std::optional<Holder> holder_from(const JobPicture& picture, std::uint32_t task) {
  for (std::size_t steps = 0; steps <= picture.vertices.size() && task < picture.tasks.size() && picture.tasks[task]; ++steps) {
    const wire::TaskFigures& now = *picture.tasks[task]->now;
    const std::size_t operators = std::min(now.chain.size(), picture.shape.vertices[picture.vertex_of(task)].operators.size());
    for (std::size_t op = operators; op-- > 0;) {
      // The first task may assign new event times after its windows.
      const auto needs = [](const OperatorProfile& one) { return one.needs_watermark; };
      const bool behind_need = steps == 0 && std::any_of(now.chain.begin(), now.chain.begin() + static_cast<std::ptrdiff_t>(op), needs);
      if (now.chain[op].event_time && !behind_need) return Holder{task, op, *now.chain[op].event_time};
    }
    if (steps > 0 && picture.is_source(picture.vertex_of(task))) return Holder{task};
    const std::optional<std::uint32_t> holder = watermark_holder_of(picture, now);
    if (!holder) break;
    task = *holder;
  }
  return std::nullopt;
}

/// False if the source is paused or blocked, or if its idle timeout will soon expire.
bool is_silent(const JobPicture& picture, const Holder& holder, std::int64_t for_ms) {
  const TimeSplit& time = picture.tasks[holder.task]->time;
  if (time.backpressured + time.busy + time.core >= 0.9 && picture.tasks[holder.task]->in_per_s() == 0) return false;
  for (const std::uint32_t vertex : picture.upstream(picture.vertex_of(holder.task))) {
    if (picture.limit(vertex) == 0.0) return false;
  }
  // A task that has no split open does not time its silence.
  const bool silent = holder.figures.silent_ms ? *holder.figures.silent_ms >= for_ms : picture.tasks[holder.task]->in_per_s() == 0;
  return silent && holder.figures.idle_after_ms.value_or(kLongSilenceMs) > kMaxSilenceTimeoutMs;
}

/// "partition 7 of 'bids'" for the split bids/7; a file or another split by its name.
std::string holder_text(const JobPicture& picture, const Holder& holder) {
  const std::string& split = holder.figures.split;
  const std::uint32_t vertex = picture.vertex_of(holder.task);
  if (!picture.is_source(vertex)) return "the input of " + task_text(picture.shape, holder.task, holder.op);
  if (split.empty() && picture.shape.vertices[vertex].parallelism == 1) return operator_text(picture.head(vertex));
  if (split.empty()) return task_text(picture.shape, holder.task);
  const std::string& source = picture.head(vertex).name;
  const std::size_t number = split.find_last_not_of("0123456789") + 1;
  const bool numbered = number < split.size() && (number == 0 || split.find('/') == number - 1);
  if (!numbered)
    return "split " + phrase::name(split.size() > 80 ? split.substr(split.rfind('/') + 1) : split) + " of " + phrase::name(source);
  const std::string topic = number <= 1 ? source : split.substr(0, number - 1);
  return "partition " + phrase::line(split.substr(number), 20) + " of " + (topic == source ? "" : phrase::name(topic) + " in ") +
         phrase::name(source);
}

/// `waiting` is a vertex with an operator that needs the watermark.
Finding silent_partition(const JobPicture& picture, const Holder& holder, std::uint32_t waiting, std::int64_t since_ms) {
  const std::vector<OperatorSum>& sums = picture.vertices[waiting].operators;
  const auto needs = std::ranges::find(sums, true, &OperatorSum::needs_watermark);
  const std::string& name = picture.shape.vertices[waiting].operators[static_cast<std::size_t>(needs - sums.begin())].name;
  const std::string time = phrase::time(seconds_of(picture.job.now_ms - since_ms));
  const std::string effect = needs->out_per_s == 0 ? "no window has closed for " : "the watermark has not advanced for ";
  Finding finding{Cause::SilentPartition, Level::Stuck, effect + time + ": " + holder_text(picture, holder) + " is silent",
                  "Check why nothing is written to it, or set an idle timeout (in C++: idle_after) so that the watermark can advance."};
  const std::uint32_t vertex = picture.vertex_of(holder.task);
  finding.place = {.vertex = vertex, .operator_name = picture.head(vertex).name, .task = holder.task, .mark = "holds the watermark"};
  const std::optional<std::int64_t>& greatest_ms = holder.figures.greatest_ms;
  if (greatest_ms) finding.facts.push_back("its last event time is " + to_text(EventTime{*greatest_ms}));
  finding.facts.push_back(phrase::name(name) + " waits for the watermark, with " + phrase::bytes(static_cast<double>(needs->state_bytes)) +
                          " of state");
  finding.began_ms = since_ms;
  finding.hold = 0s;
  finding.linger = 3s;
  return finding;
}

/// Returns the largest out-of-orderness that the watermarks upstream of a vertex allow.
std::optional<double> allowed_s(const JobPicture& picture, std::uint32_t vertex) {
  std::optional<double> most;
  for (const std::uint32_t id : picture.upstream(vertex)) {
    for (const std::uint32_t task : picture.vertices[id].tasks) {  // in SQL a task learns it from its rows, if it has any
      for (const OperatorProfile& op : picture.tasks[task]->now->chain) {
        if (op.event_time) most = std::max(most.value_or(0), seconds_of(op.event_time->out_of_orderness_ms));
      }
    }
  }
  return most;
}

/// SQL pre-aggregates rows before an exchange, in a step that it names "OWNER/merge" or "OWNER/merge-2".
bool pre_aggregates(std::string_view name) { return name.substr(0, name.find_last_not_of("-0123456789") + 1).ends_with("/merge"); }

/// The operator whose input the late records of `op` are a share of. They are counted as they were before any pre-aggregation.
const OperatorSum& counted_input(const JobPicture& picture, std::uint32_t vertex, std::size_t op) {
  const OperatorSum& own = picture.vertices[vertex].operators[op];
  const auto edge = std::ranges::find(picture.shape.edges, vertex, &ShapeEdge::to);
  if (op > 0 || edge == picture.shape.edges.end() || !picture.vertices[edge->from].whole) return own;
  const VertexPicture& sender = picture.vertices[edge->from];
  for (const auto& output : picture.tasks[sender.tasks.front()]->now->outputs) {
    if (output.edge != edge - picture.shape.edges.begin() || output.node >= sender.operators.size()) continue;
    if (pre_aggregates(picture.shape.vertices[edge->from].operators[output.node].name)) return sender.operators[output.node];
  }
  return own;
}

/// Returns the watermark of a vertex if records are late because it is ahead of the clock. Local times that are read as UTC are also ahead,
/// but all by the same amount.
std::optional<EventTime> future_watermark(const JobPicture& picture, std::uint32_t vertex, double lateness_s) {
  constexpr double kLeastLeadS = 60;      // clocks differ
  constexpr double kMostLatenessS = 3e9;  // that tasks report
  EventTime watermark = EventTime::min();
  for (const std::uint32_t task : picture.vertices[vertex].tasks)
    watermark = std::max(watermark, EventTime{picture.tasks[task]->now->watermark_ms});
  const double lead_s = seconds_of(watermark.ms) - seconds_of(picture.job.now_ms);
  if (watermark == EventTime::max() || lead_s < kLeastLeadS || lateness_s < std::min(lead_s, kMostLatenessS) / 2) return std::nullopt;
  return watermark;
}

Finding late_data(const JobPicture& picture, std::uint32_t vertex, std::size_t op) {
  const OperatorSum& sum = picture.vertices[vertex].operators[op];
  const std::string& name = picture.shape.vertices[vertex].operators[op].name;
  const double share = *sum.late_per_s / std::max(counted_input(picture, vertex, op).in_per_s, *sum.late_per_s);
  Finding finding{
      Cause::LateData, Level::Warning, phrase::name(name) + " drops " + phrase::percent(share) + " of its records as late",
      "Raise the watermark's out-of-orderness or the window's allowed lateness, or read the late records from the side output."};
  const std::optional<double> allowed = allowed_s(picture, vertex);
  const std::optional<double> lateness_ns = sum.lateness.quantile_ns(1);
  if (const auto future = future_watermark(picture, vertex, lateness_ns.value_or(0) / 1e9); future && share >= 0.5) {
    finding.sentence += ": an event time in the future has moved the watermark to " + to_text(*future);
    finding.advice = "Bound such times with max_future (SQL: scan.watermark.max-future), and reset the watermark with --drop-state.";
  } else if (lateness_ns && allowed.value_or(0) == 0) {
    finding.sentence += ": they arrive up to " + phrase::time(*lateness_ns / 1e9) + " behind the watermark";
  } else if (lateness_ns) {
    finding.sentence += ": they arrive up to " + phrase::time(*lateness_ns / 1e9 + *allowed) + " out of order, and the watermark allows " +
                        phrase::time(*allowed);
  }
  finding.facts.push_back("it has dropped " + std::to_string(sum.late) + " in this attempt");
  finding.place = {.vertex = vertex, .operator_name = name, .mark = "drops late records"};
  finding.linger = 60s;  // they come in bursts, and what they would have added is lost
  return finding;
}

}  // namespace

void WatermarkWatch::find(const JobPicture& picture, Findings& findings) {
  const std::int64_t now_ms = picture.job.now_ms;
  std::set<std::uint32_t> holders;
  for (std::uint32_t id = 0; id < picture.vertices.size(); ++id) {
    const VertexPicture& vertex = picture.vertices[id];
    if (std::ranges::none_of(vertex.operators, &OperatorSum::needs_watermark)) continue;
    const Inflow inflow = inflow_of(picture, id);
    if (!inflow.whole || inflow.splits == 0) continue;
    const auto watermark_of = [&](std::uint32_t task) { return picture.tasks[task]->now->watermark_ms; };
    const std::uint32_t lowest = std::ranges::min(vertex.tasks, {}, watermark_of);
    // If the watermark has never advanced, all records so far count as evidence.
    const std::uint64_t read_before = EventTime{watermark_of(lowest)} == EventTime::min() ? 0 : inflow.records_read;
    Stall& stall = stalls_.try_emplace(id, Stall{watermark_of(lowest), now_ms, read_before}).first->second;
    if (watermark_of(lowest) != stall.watermark_ms || now_ms < stall.since_ms) {
      const std::int64_t timeout_ms = stall.named ? std::min(kMaxSilenceTimeoutMs, 2 * (now_ms - stall.since_ms)) : 0;
      stall = {watermark_of(lowest), now_ms, inflow.records_read, std::max(stall.timeout_ms, timeout_ms)};
    }
    const std::int64_t still_ms = now_ms - stall.since_ms;
    const std::int64_t least_ms = std::max(kLeastSilenceMs, stall.timeout_ms);
    const std::uint64_t records = rise(stall.records_read, inflow.records_read);
    const bool others_advance = inflow.held_up || records >= (still_ms >= kLongSilenceMs ? 1 : kRecordsPerSplit * inflow.splits);
    if (still_ms < least_ms || !others_advance || EventTime{stall.watermark_ms} == EventTime::max()) continue;
    const std::optional<Holder> holder = holder_from(picture, lowest);
    if (!holder || !is_silent(picture, *holder, least_ms) || !holders.insert(holder->task).second) continue;
    stall.named = true;
    findings.push_back(silent_partition(picture, *holder, id, stall.since_ms));
  }
}

void find_late_data(const JobPicture& picture, Findings& findings) {
  constexpr double kLateShare = 0.001;
  constexpr double kLeastLate = 3;  // in a span, or in the attempt where they are ten times that share: a stray one is no trouble
  for (std::uint32_t id = 0; id < picture.vertices.size(); ++id) {
    const VertexPicture& vertex = picture.vertices[id];
    for (std::size_t op = 0; op < vertex.operators.size(); ++op) {
      const OperatorSum& sum = vertex.operators[op];
      if (sum.late_per_s.value_or(0) == 0) continue;
      const OperatorSum& input = counted_input(picture, id, op);
      if (*sum.late_per_s < kLateShare * input.in_per_s) continue;
      const auto late = static_cast<double>(sum.late);
      const bool all_along = late >= kLeastLate && late >= 10 * kLateShare * static_cast<double>(input.records_in);
      if (all_along || *sum.late_per_s * picture.tasks[vertex.tasks.front()]->seconds >= kLeastLate)
        findings.push_back(late_data(picture, id, op));
    }
  }
}

}  // namespace weir::diagnosis
