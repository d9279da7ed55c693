#include <weir/coordination/task_spans.hpp>

#include <algorithm>
#include <utility>

#include <weir/dataflow/memory_limit.hpp>

namespace weir::diagnosis {
namespace {

constexpr std::uint64_t kLeastSpanNs = 400'000'000;  // two reports in a row
constexpr std::uint64_t kSpanNs = 5'000'000'000;     // long enough to even out a checkpoint or a window's firing
constexpr std::uint64_t kMarkEveryNs = 1'900'000'000;
constexpr std::int64_t kStaleMs = 5000;  // three to ten reports are missing

OperatorSpan operator_span(const OperatorProfile& before, const OperatorProfile& now, std::uint64_t span_ns) {
  const auto per_s = [&](std::uint64_t from, std::uint64_t to) {
    return 1e9 * static_cast<double>(rise(from, to)) / static_cast<double>(span_ns);
  };
  OperatorSpan span{.now = &now,
                    .time = TimeSplit::between(before.time, now.time, span_ns),
                    .in_per_s = per_s(before.records_in, now.records_in),
                    .out_per_s = per_s(before.records_out, now.records_out),
                    .late_per_s = per_s(before.late.value_or(0), now.late.value_or(0)),
                    .bad_per_s = per_s(before.bad_rows.value_or(0), now.bad_rows.value_or(0)),
                    .lateness = now.lateness.since(before.lateness),
                    .latency = now.latency.since(before.latency)};
  if (now.calls) span.calls = before.calls ? now.calls->times.since(before.calls->times) : now.calls->times;
  return span;
}

OutputSpan output_span(const wire::OutputFigures& before, const wire::OutputFigures& now, double seconds) {
  OutputSpan span{now.edge, static_cast<double>(rise(before.records, now.records)) / seconds};
  if (now.bytes && (before.bytes || before.records == 0)) {
    span.bytes_per_s = static_cast<double>(rise(before.bytes.value_or(0), *now.bytes)) / seconds;
  }
  for (const auto& [receiver, waited_ns] : now.backpressured_ns) {
    const auto earlier = before.backpressured_ns.find(receiver);
    const std::uint64_t more_ns = rise(earlier == before.backpressured_ns.end() ? 0 : earlier->second, waited_ns);
    if (more_ns > 0) span.backpressured.emplace_back(receiver, static_cast<double>(more_ns) / 1e9 / seconds);
  }
  return span;
}

std::uint64_t received_bytes(const wire::TaskFigures& task) {
  std::uint64_t bytes = 0;
  for (const wire::InputFigures& input : task.inputs) bytes += input.bytes.value_or(0);
  return bytes;
}

std::uint64_t memory_waits(const wire::TaskFigures& task) {
  for (const OperatorFigures& op : task.operators) {
    if (const auto waits = std::ranges::find(op.metrics, kMemoryWaitsMetric, &MetricFigures::name); waits != op.metrics.end())
      return waits->count;
  }
  return 0;
}

TaskSpan task_span(const wire::TaskFigures& before, const wire::TaskFigures& now) {
  const std::uint64_t span_ns = now.time.total_ns() - before.time.total_ns();
  TaskSpan span{.now = &now, .seconds = static_cast<double>(span_ns) / 1e9, .time = TimeSplit::between(before.time, now.time)};
  const auto per_s = [&](std::uint64_t wire::TaskFigures::* count) {
    return static_cast<double>(rise(before.*count, now.*count)) / span.seconds;
  };
  span.capacity_used = std::min(1.0, per_s(&wire::TaskFigures::capacity_used_ns) / 1e9);
  span.received_per_s = per_s(&wire::TaskFigures::records_in);
  span.sent_per_s = per_s(&wire::TaskFigures::records_out);
  span.read_per_s = per_s(&wire::TaskFigures::records_read);
  span.written_per_s = per_s(&wire::TaskFigures::records_written);
  span.received_bytes_per_s = static_cast<double>(rise(received_bytes(before), received_bytes(now))) / span.seconds;
  span.limited = now.limited > before.limited;
  span.lacked_memory = memory_waits(now) > memory_waits(before);
  for (std::size_t op = 0; op < now.chain.size(); ++op) span.chain.push_back(operator_span(before.chain[op], now.chain[op], span_ns));
  const wire::OutputFigures nothing;
  for (const wire::OutputFigures& output : now.outputs) {
    const auto earlier = std::ranges::find(before.outputs, output.edge, &wire::OutputFigures::edge);
    span.outputs.push_back(output_span(earlier == before.outputs.end() ? nothing : *earlier, output, span.seconds));
  }
  return span;
}

/// Synthesizes the report of a task at its start, so that its first records count too. It is absent if the start is long ago, or if the
/// operators have counts from before a change.
std::optional<wire::TaskFigures> report_at_start(const wire::TaskFigures& now) {
  const auto is_older = [&](const OperatorProfile& op) { return op.time.total_ns() > now.time.total_ns(); };
  if (now.time.total_ns() >= kMarkEveryNs || std::ranges::any_of(now.chain, is_older)) return std::nullopt;
  if (!now.chain.empty() && now.chain.front().records_in > now.records_in) return std::nullopt;
  if (!now.chain.empty() && now.inputs.empty() && now.chain.front().records_out > now.records_read) return std::nullopt;
  wire::TaskFigures start;
  start.chain.resize(now.chain.size());
  return start;
}

}  // namespace

void TaskSpans::restart(std::int64_t now_ms, std::size_t tasks) { tasks_.assign(tasks, {now_ms}); }

void TaskSpans::excuse(std::int64_t now_ms) {
  for (Task& task : tasks_) task.heard_ms = now_ms;
}

std::vector<std::optional<TaskSpan>> TaskSpans::observe(std::int64_t now_ms, const std::map<std::uint32_t, wire::TaskFigures>& figures) {
  std::vector<std::optional<TaskSpan>> spans(tasks_.size());
  for (const auto& [number, now] : figures) {
    const std::uint64_t total_ns = now.time.total_ns();
    if (number >= tasks_.size() || total_ns == 0) continue;
    Task& task = tasks_[number];
    if (total_ns != task.total_ns || now.finished) task.heard_ms = now_ms;
    mark(task, now);
    if (now_ms - task.heard_ms >= kStaleMs) continue;
    if (total_ns - task.marks.front().time.total_ns() >= kLeastSpanNs) {
      spans[number] = task_span(task.marks.front(), now);
      spans[number]->still_s = static_cast<double>(rise(task.moved_ns, total_ns)) / 1e9;
    } else if (now.finished) {
      spans[number] = TaskSpan{.now = &now, .seconds = 1e-9 * kSpanNs, .time = {.idle = 1}};
    }
  }
  return spans;
}

void TaskSpans::mark(Task& task, const wire::TaskFigures& now) {
  const std::uint64_t total_ns = now.time.total_ns();
  std::deque<wire::TaskFigures>& marks = task.marks;
  const std::uint64_t records = now.records_in + now.records_read + now.records_out + now.records_written;
  if (std::exchange(task.records, records) != records) task.moved_ns = total_ns;
  task.total_ns = total_ns;
  if (!marks.empty() && (total_ns < marks.back().time.total_ns() || now.chain.size() != marks.back().chain.size())) marks.clear();
  if (std::optional<wire::TaskFigures> start = marks.empty() ? report_at_start(now) : std::nullopt) marks.push_back(std::move(*start));
  if (marks.empty() || total_ns - marks.back().time.total_ns() >= kMarkEveryNs) {
    wire::TaskFigures& mark = marks.emplace_back(now);
    if (memory_waits(now) == 0) mark.operators = std::vector<OperatorFigures>();  // their only count that is subtracted
    mark.key_loads.clear();
    mark.hot_keys.clear();
  }
  while (marks.size() > 1 && total_ns - marks[1].time.total_ns() >= kSpanNs) marks.pop_front();
}

}  // namespace weir::diagnosis
