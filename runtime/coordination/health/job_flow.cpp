#include <weir/coordination/job_flow.hpp>

#include <algorithm>
#include <functional>
#include <limits>

#include <weir/dataflow/row_watch.hpp>

namespace weir::diagnosis {
namespace {

template <class Number>
void add_to(std::optional<Number>& sum, Number more) {
  sum = sum.value_or(0) + more;
}

api::LagInfo lag_info(const Backlog& backlog) {
  return {backlog.records, backlog.seconds, backlog.seconds.value_or(kHarmlessLagS) < kHarmlessLagS ? std::nullopt : backlog.catch_up_s()};
}

std::string holder_of(const JobPicture& picture, const TaskSpan& span) {
  for (const OperatorProfile& op : span.now->chain) {
    if (op.event_time && !op.event_time->split.empty()) return op.event_time->split;
  }
  const bool has_watermark = EventTime{span.now->watermark_ms} != EventTime::min();
  if (!has_watermark && std::ranges::none_of(span.now->chain, &OperatorProfile::needs_watermark)) return "";  // as without event time
  const std::optional<std::uint32_t> holder = watermark_holder_of(picture, *span.now);
  return holder && *holder < picture.tasks.size() ? picture.shape.task_name(*holder) : "";
}

std::optional<api::LatencyInfo> latency_info(const TimeHistogram& latency) {
  const auto quantile_ms = [&](double share) { return latency.quantile_ns(share).value_or(0) / 1e6; };
  if (latency.count == 0) return std::nullopt;
  return api::LatencyInfo{quantile_ms(0.5), quantile_ms(0.99), quantile_ms(0.999)};
}

std::optional<api::HotKeyInfo> hot_key_sent(const TaskSpan& span) {
  constexpr double kLeastShare = 0.1;  // below it a sender cannot tell
  if (span.sent_per_s == 0 && span.time.backpressured == 0) return std::nullopt;
  std::optional<api::HotKeyInfo> hot;
  for (const auto& [vertex, key] : span.now->hot_keys) {
    if (key.share >= (hot ? hot->share : kLeastShare)) hot = {key.text, *key.share};
  }
  return hot;
}

std::optional<api::TaskCheckpointInfo> last_stored(const wire::TaskFigures& task) {
  const auto ms = [](std::uint64_t ns) { return static_cast<double>(ns) / 1e6; };
  std::optional<api::TaskCheckpointInfo> last;
  for (const wire::TaskCheckpoint& one : task.checkpoints) {
    if (one.phase == wire::CheckpointPhase::Done)
      last = {one.checkpoint, ms(one.aligning_ns), ms(one.writing_ns), ms(one.storing_ns), one.bytes};
  }
  return last;
}

api::TaskFlow task_flow(const JobPicture& picture, const TaskSpan& span) {
  api::TaskFlow flow{span.time.shown(), span.in_per_s(), span.out_per_s()};
  for (const OperatorProfile& op : span.now->chain) {
    if (op.lag && (op.lag->records || op.lag->seconds)) flow.lag = {op.lag->records, op.lag->seconds};
  }
  if (std::string holder = holder_of(picture, span); !holder.empty()) flow.watermark_holder = std::move(holder);
  if (!span.now->inputs.empty()) flow.bytes_in_per_s = span.received_bytes_per_s;
  for (const wire::InputFigures& input : span.now->inputs) add_to(flow.queued_batches, input.queued_batches);
  for (const OutputSpan& output : span.outputs) {
    if (output.bytes_per_s) add_to(flow.bytes_out_per_s, *output.bytes_per_s);
  }
  TimeHistogram latency;
  for (const OperatorSpan& op : span.chain) latency.add(op.latency);
  flow.latency_ms = latency_info(latency);
  flow.hot_key = hot_key_sent(span);
  flow.checkpoint = last_stored(*span.now);
  return flow;
}

api::OperatorFlow operator_flow(const ShapeOperator& op, const OperatorSum& sum) {
  using Kind = GraphNode::Kind;
  api::OperatorFlow flow{op.name, kind_name(op.kind)};
  if (!sum.known) return flow;
  if (op.kind != Kind::Source) flow.in_per_s = sum.in_per_s;
  if (op.kind != Kind::Sink) flow.out_per_s = sum.out_per_s;
  flow.time = sum.time;
  flow.state_bytes = sum.state_bytes;
  flow.late_per_s = sum.late_per_s;
  if (sum.calls) {
    const std::optional<double> mean_s = sum.calls->mean_s();
    flow.calls = {sum.calls->per_s, mean_s ? std::optional(1000 * *mean_s) : std::nullopt, sum.calls->under_way, sum.calls->capacity};
  }
  return flow;
}

/// The task that is much more occupied than the others of its vertex, or else much more backpressured.
std::optional<api::WorstTask> worst_task(const JobPicture& picture, const std::vector<std::uint32_t>& tasks) {
  constexpr double kStandsOut = 0.2;  // of its time, beyond the mean of the others
  const auto standing_out = [&](auto share) -> std::optional<api::WorstTask> {
    const auto of = [&](std::uint32_t task) { return std::invoke(share, picture.tasks[task]->time); };
    const std::uint32_t worst = std::ranges::max(tasks, {}, of);
    double others = 0;
    for (const std::uint32_t task : tasks) others += task == worst ? 0 : of(task) / static_cast<double>(tasks.size() - 1);
    if (tasks.size() == 1 || of(worst) - others < kStandsOut) return std::nullopt;
    return api::WorstTask{worst, picture.tasks[worst]->time.shown()};
  };
  const std::optional<api::WorstTask> occupied = standing_out(&TimeSplit::occupied);
  return occupied ? occupied : standing_out(&TimeSplit::backpressured);
}

/// Requires a vertex in which some tasks have metrics.
void put_time(api::VertexFlow& flow, const JobPicture& picture) {
  using Shares = api::TimeShares;
  const std::vector<std::uint32_t>& tasks = picture.vertices[flow.id].tasks;
  const auto count = static_cast<double>(tasks.size());
  Shares& mean = flow.time.emplace();
  for (const std::uint32_t task : tasks) {
    const Shares own = picture.tasks[task]->time.shown();
    for (const auto share : {&Shares::busy, &Shares::cpu_wait, &Shares::backpressured, &Shares::disk, &Shares::external, &Shares::idle}) {
      mean.*share += own.*share / count;
    }
  }
  flow.worst = worst_task(picture, tasks);
}

api::VertexFlow vertex_flow(const JobPicture& picture, std::uint32_t id) {
  const VertexPicture& vertex = picture.vertices[id];
  const ShapeVertex& shape = picture.shape.vertices[id];
  api::VertexFlow flow{id, picture.shape.vertex_name(id), shape.parallelism};
  for (std::size_t op = 0; op < shape.operators.size(); ++op) {
    flow.operators.push_back(operator_flow(shape.operators[op], vertex.whole ? vertex.operators[op] : OperatorSum()));
  }
  if (!vertex.tasks.empty()) put_time(flow, picture);
  if (!vertex.whole) return flow;
  EventTime watermark = EventTime::max();
  for (const std::uint32_t task : vertex.tasks) {
    const TaskSpan& span = *picture.tasks[task];
    add_to(flow.in_per_s, span.in_per_s());
    add_to(flow.out_per_s, span.out_per_s());
    add_to(flow.state_bytes, span.now->state_bytes);
    // A source's task without a split has no watermark, and holds nothing back.
    const EventTime own{span.now->watermark_ms};
    if (own != EventTime::min() || !picture.is_source(id) || span.now->records_read > 0) watermark = std::min(watermark, own);
  }
  if (watermark != EventTime::min() && watermark != EventTime::max()) flow.watermark_ms = watermark.ms;
  if (vertex.backlog && (vertex.backlog->records || vertex.backlog->seconds)) flow.lag = lag_info(*vertex.backlog);
  flow.hot_key = vertex.hot_key;
  return flow;
}

std::optional<std::string> stream_of(const JobPicture& picture, std::uint32_t edge) {
  const std::uint32_t from = picture.shape.edges[edge].from;
  const std::vector<ShapeOperator>& operators = picture.shape.vertices[from].operators;
  for (const std::uint32_t task : picture.vertices[from].tasks) {
    for (const wire::OutputFigures& output : picture.tasks[task]->now->outputs) {
      if (output.edge == edge && output.node < operators.size()) return stream_name(operators[output.node].name, output.port);
    }
  }
  return std::nullopt;
}

std::vector<api::EdgeFlow> edge_flows(const JobPicture& picture) {
  std::vector<api::EdgeFlow> edges;
  edges.reserve(picture.shape.edges.size());
  for (std::uint32_t id = 0; id < picture.shape.edges.size(); ++id) {
    const ShapeEdge& edge = picture.shape.edges[id];
    edges.push_back({edge.from, edge.to, std::string(name_of(edge.routing)), stream_of(picture, id)});
  }
  for (const VertexPicture& vertex : picture.vertices) {
    if (!vertex.whole) continue;
    for (const std::uint32_t task : vertex.tasks) {
      for (const OutputSpan& output : picture.tasks[task]->outputs) {
        if (output.edge >= edges.size()) continue;
        api::EdgeFlow& edge = edges[output.edge];
        add_to(edge.records_per_s, output.records_per_s);
        if (output.bytes_per_s) add_to(edge.bytes_per_s, *output.bytes_per_s);
        double waited = 0;
        for (const auto& [receiver, share] : output.backpressured) waited += share;
        edge.backpressure = std::max(edge.backpressure.value_or(0), std::min(1.0, waited));
      }
    }
  }
  return edges;
}

api::JobRates rates_of(const JobPicture& picture) {
  api::JobRates rates{.lag = lag_of(picture)};
  if (!picture.covers(0s)) return rates;
  TimeHistogram latency;
  for (const std::optional<TaskSpan>& span : picture.tasks) {
    add_to(rates.read_per_s, span->read_per_s);
    add_to(rates.written_per_s, span->written_per_s);
    add_to(rates.state_bytes, span->now->state_bytes);
    for (const OperatorSpan& op : span->chain) {
      latency.add(op.latency);
      if (op.now->late) add_to(rates.late_per_s, op.late_per_s);
    }
  }
  rates.latency_ms = latency_info(latency);
  return rates;
}

}  // namespace

std::optional<api::LagInfo> lag_of(const JobPicture& picture) {
  api::LagInfo sum;
  bool stays_behind = false;
  for (std::uint32_t id = 0; id < picture.vertices.size(); ++id) {
    const VertexPicture& vertex = picture.vertices[id];
    if (picture.is_source(id) && !vertex.whole) return std::nullopt;
    if (!vertex.backlog) continue;
    const api::LagInfo lag = lag_info(*vertex.backlog);
    if (lag.records) add_to(sum.records, *lag.records);
    if (lag.seconds) sum.seconds = std::max(sum.seconds.value_or(0), *lag.seconds);
    if (lag.catch_up_s) sum.catch_up_s = std::max(sum.catch_up_s.value_or(0), *lag.catch_up_s);
    else stays_behind = stays_behind || lag.seconds.value_or(0) >= kHarmlessLagS;
  }
  if (stays_behind) sum.catch_up_s.reset();
  return sum.records || sum.seconds || sum.catch_up_s ? std::optional(sum) : std::nullopt;
}

JobFlow flow_of(const JobPicture& picture) {
  JobFlow flow{rates_of(picture), {{}, edge_flows(picture)}};
  for (std::uint32_t id = 0; id < picture.vertices.size(); ++id) flow.graph.vertices.push_back(vertex_flow(picture, id));
  for (const std::optional<TaskSpan>& span : picture.tasks) flow.tasks.push_back(span ? task_flow(picture, *span) : api::TaskFlow());
  return flow;
}

void put_values(HistoryStep& step, const JobFlow& flow, const JobObservation& job) {
  const auto put = [&](const auto&... values) {
    (step.values.push_back(values ? static_cast<float>(*values) : std::numeric_limits<float>::quiet_NaN()), ...);
  };
  const auto field = [](const auto& record, auto member) { return record ? std::optional((*record).*member) : std::nullopt; };
  const api::JobRates& rates = flow.rates;
  const api::LagInfo lag = rates.lag.value_or(api::LagInfo());
  std::optional<std::uint64_t> memory_bytes;
  for (const WorkerSight& worker : job.workers) add_to(memory_bytes, worker.memory_bytes);
  put(rates.read_per_s, rates.written_per_s, rates.late_per_s, lag.records, lag.seconds, field(rates.latency_ms, &api::LatencyInfo::p50),
      field(rates.latency_ms, &api::LatencyInfo::p99), rates.state_bytes, memory_bytes, job.checkpoints.took_ms);
  for (const api::VertexFlow& vertex : flow.graph.vertices) {
    if (step.vertices.size() == JobHistory::kMostVertices) break;
    using Shares = api::TimeShares;
    step.vertices.push_back(vertex.operators.front().name);
    for (const auto share : {&Shares::busy, &Shares::cpu_wait, &Shares::backpressured, &Shares::disk, &Shares::external, &Shares::idle}) {
      put(field(vertex.time, share));
    }
    put(vertex.in_per_s, vertex.out_per_s, vertex.state_bytes);
  }
}

}  // namespace weir::diagnosis
