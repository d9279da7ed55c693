#include <weir/coordination/job_picture.hpp>

#include <algorithm>
#include <numeric>
#include <utility>

#include <weir/coordination/phrases.hpp>
#include <weir/graph/wiring.hpp>
#include <weir/state/key_ranges.hpp>

namespace weir::diagnosis {
namespace {

void add_operator(OperatorSum& sum, const OperatorSpan& span, double seconds) {
  const OperatorProfile& now = *span.now;
  sum.known = true;
  sum.in_per_s += span.in_per_s;
  sum.out_per_s += span.out_per_s;
  sum.time += span.time.occupied();
  sum.bad_per_s += span.bad_per_s;
  sum.state_bytes += now.state_bytes;
  sum.disk_bytes += now.disk_bytes;
  sum.records_in += now.records_in;
  sum.records_out += now.records_out;
  sum.late += now.late.value_or(0);
  if (now.late) sum.late_per_s = sum.late_per_s.value_or(0) + span.late_per_s;
  sum.lateness.add(span.lateness);
  sum.needs_watermark = sum.needs_watermark || now.needs_watermark;
  if (!now.calls) return;
  CallSum& calls = sum.calls ? *sum.calls : sum.calls.emplace();
  calls.times.add(span.calls);
  calls.under_way += now.calls->under_way;
  calls.capacity += now.calls->capacity;
  calls.per_s += static_cast<double>(span.calls.count) / seconds;
  calls.oldest_s = std::max(calls.oldest_s, static_cast<double>(now.calls->oldest_ns) / 1e9);
}

void add_lag(Backlog& sum, const SourceLag& lag) {
  if (lag.records) sum.records = sum.records.value_or(0) + *lag.records;
  if (lag.bytes) sum.bytes = sum.bytes.value_or(0) + *lag.bytes;
  if (lag.seconds) sum.seconds = std::max(sum.seconds.value_or(0), *lag.seconds);
  sum.bounded = sum.bounded && lag.bounded;
}

void add_task_span(VertexPicture& vertex, const TaskSpan& span) {
  for (std::size_t op = 0; op < std::min(span.chain.size(), vertex.operators.size()); ++op) {
    add_operator(vertex.operators[op], span.chain[op], span.seconds);
    const std::optional<SourceLag>& lag = span.chain[op].now->lag;
    if (lag && op == 0) add_lag(vertex.backlog ? *vertex.backlog : vertex.backlog.emplace(), *lag);
  }
}

/// Returns the records in each bin of a vertex's key groups, from all senders.
std::vector<std::uint64_t> bin_loads_of(const JobPicture& picture, std::uint32_t vertex) {
  std::vector<std::uint64_t> sums;
  for (const std::optional<TaskSpan>& span : picture.tasks) {
    if (!span || !span->now->key_loads.contains(vertex)) continue;
    const std::vector<std::uint64_t>& bins = span->now->key_loads.at(vertex);
    sums.resize(std::max(sums.size(), bins.size()));
    std::ranges::transform(bins, sums, sums.begin(), std::plus());
  }
  return sums;
}

/// Returns a key's share of the records that a task sends to a vertex. With too few samples, it returns that of the key's bin.
double share_of_key(const wire::HotKey& key, const std::vector<std::uint64_t>& bins, std::uint32_t key_groups) {
  constexpr double kLeastRecords = 30;  // with fewer, chance alone makes a key look hot
  if (key.share) return *key.share;
  const std::size_t bin = key.group >> bin_shift(key_groups);
  if (bin >= bins.size()) return 0;
  const double all = std::accumulate(bins.begin(), bins.end(), 0.0);
  return all < kLeastRecords ? 0 : static_cast<double>(bins[bin]) / all;
}

/// With few equally frequent keys, each has a large share without being hot. The number of non-empty bins is a lower bound for the keys.
bool stands_out(const std::vector<std::uint64_t>& bins, double share) {
  constexpr double kMostRecords = 0.6;
  constexpr double kTimesAverage = 1.4;
  const auto keys = static_cast<double>(std::ssize(bins) - std::ranges::count(bins, 0U));
  return keys == 0 || share >= std::min(kMostRecords, kTimesAverage / keys);
}

/// Combines the most frequent key of each sender, weighted by the sender's rate.
void find_hot_keys(JobPicture& picture) {
  constexpr double kLeastShare = 0.1;  // below it senders cannot tell
  constexpr double kStalled = 1e-3;    // the records per second assumed for a sender that backpressure has stopped
  std::vector<double> sent(picture.vertices.size());
  std::map<std::pair<std::uint32_t, std::string>, double> by_key;
  std::map<std::uint32_t, std::vector<std::uint64_t>> bins;
  for (const std::optional<TaskSpan>& span : picture.tasks) {
    if (!span) continue;
    for (const OutputSpan& output : span->outputs) {
      if (output.edge >= picture.shape.edges.size() || picture.shape.edges[output.edge].routing != Routing::Kind::Key) continue;
      const std::uint32_t to = picture.shape.edges[output.edge].to;
      const double weight = output.records_per_s + (output.backpressured.empty() ? 0 : kStalled);
      sent[to] += weight;
      const auto key = span->now->hot_keys.find(to);
      if (key == span->now->hot_keys.end() || weight == 0) continue;
      if (!bins.contains(to)) bins[to] = bin_loads_of(picture, to);
      by_key[{to, key->second.text}] += weight * share_of_key(key->second, bins[to], picture.shape.key_groups);
    }
  }
  for (const auto& [place, records] : by_key) {
    std::optional<api::HotKeyInfo>& hot = picture.vertices[place.first].hot_key;
    const double share = records / sent[place.first];
    if (share >= (hot ? hot->share : kLeastShare) && stands_out(bins[place.first], share)) hot = {place.second, share};
  }
}

}  // namespace

std::optional<double> CallSum::mean_s() const {
  return times.count > 0 ? std::optional(times.sum_ns / 1e9 / static_cast<double>(times.count)) : std::nullopt;
}

// Bytes are preferred, because a source that reports them only estimates its records.
double Backlog::amount() const { return records || bytes ? static_cast<double>(bytes ? *bytes : *records) : seconds.value_or(0); }

std::optional<double> Backlog::catch_up_s() const {
  if (growth_per_s.value_or(0) >= 0 || amount() == 0) return std::nullopt;
  return amount() / -*growth_per_s;
}

JobPicture::JobPicture(const JobObservation& observation, std::vector<std::optional<TaskSpan>> spans)
    : job(observation), shape(*observation.shape), tasks(std::move(spans)), vertices(shape.vertices.size()) {
  tasks.resize(shape.tasks.size());
  for (std::uint32_t task = 0; task < tasks.size(); ++task) {
    if (tasks[task]) vertices[vertex_of(task)].tasks.push_back(task);
  }
  for (std::size_t id = 0; id < vertices.size(); ++id) {
    VertexPicture& vertex = vertices[id];
    vertex.whole = !vertex.tasks.empty() && vertex.tasks.size() == shape.vertices[id].parallelism;
    vertex.operators.resize(shape.vertices[id].operators.size());
    for (const std::uint32_t task : vertex.tasks) add_task_span(vertex, *tasks[task]);
    for (OperatorSum& sum : vertex.operators) sum.time /= static_cast<double>(std::max<std::size_t>(1, vertex.tasks.size()));
  }
  find_hot_keys(*this);
}

bool JobPicture::covers(Duration time) const {
  const double seconds = std::chrono::duration<double>(time).count();
  return !tasks.empty() && std::ranges::all_of(tasks, [&](const auto& span) { return span && span->seconds >= seconds; });
}

std::optional<double> JobPicture::limit(std::uint32_t vertex) const {
  const auto found = job.limits.find(head(vertex).name);
  return found == job.limits.end() ? std::nullopt : std::optional(found->second);
}

std::set<std::uint32_t> JobPicture::upstream(std::uint32_t vertex) const {
  std::set<std::uint32_t> all{vertex};
  for (std::size_t before = 0; before != all.size();) {
    before = all.size();
    for (auto edge = shape.edges.rbegin(); edge != shape.edges.rend(); ++edge) {
      if (all.contains(edge->to)) all.insert(edge->from);
    }
  }
  return all;
}

double JobPicture::read_per_s(std::uint32_t vertex) const {
  double sum = 0;
  for (const std::uint32_t task : vertices[vertex].tasks) sum += tasks[task]->read_per_s;
  return sum;
}

std::string node_of(const JobObservation& job, std::uint32_t task) { return task < job.node_of_task.size() ? job.node_of_task[task] : ""; }

std::string operator_text(const ShapeOperator& op) {
  return (op.kind == GraphNode::Kind::Sink ? "sink " : op.kind == GraphNode::Kind::Source ? "source " : "") + phrase::name(op.name);
}

std::string calls_text(const CallSum& calls, const std::string& peer) {
  const std::string its_calls = peer.empty() ? "its calls" : "its calls to " + phrase::peer(peer, "");
  const std::optional<double> mean_s = calls.mean_s();
  if (!mean_s) return its_calls + " have received no response for " + phrase::time(calls.oldest_s);
  // With ordered results, a rare slow call delays all later ones, which the mean does not show.
  constexpr double kOutlier = 10;  // times the mean
  const double longest_s = calls.times.quantile_ns(1).value_or(0) / 1e9;
  const std::string outliers = longest_s >= kOutlier * *mean_s ? " on average but up to " + phrase::time(longest_s) : "";
  return its_calls + " take " + phrase::time(*mean_s) + outliers;
}

std::string task_text(const JobShape& shape, std::uint32_t task, std::size_t op) {
  const ShapeVertex& vertex = shape.vertices[shape.tasks[task].vertex];
  const std::string name = phrase::name(vertex.operators[op].name);
  const std::string place = "task " + std::to_string(shape.tasks[task].index + 1) + "/" + std::to_string(vertex.parallelism) + " of ";
  return (vertex.parallelism == 1 ? "" : place) + name;
}

std::optional<std::uint32_t> watermark_holder_of(const JobPicture& picture, const wire::TaskFigures& task) {
  std::optional<std::uint32_t> holder = task.watermark_holder;
  if (!holder || std::max(*holder, task.task) >= picture.tasks.size()) return holder;
  const std::uint32_t from = picture.vertex_of(*holder);
  const std::uint32_t to = picture.vertex_of(task.task);
  if (picture.shape.vertices[to].parallelism <= kMostDirectReceivers || std::ranges::count(picture.shape.edges, ShapeEdge{from, to}) > 0)
    return holder;
  // A sender whose watermark is behind the task's is idle.
  std::int64_t lowest_ms = INT64_MAX;
  const std::uint32_t first = *holder - picture.shape.tasks[*holder].index;
  for (std::uint32_t sender = first; sender < first + picture.shape.vertices[from].parallelism; ++sender) {
    const std::optional<TaskSpan>& span = picture.tasks[sender];
    if (!span || span->now->watermark_ms < task.watermark_ms || span->now->watermark_ms >= lowest_ms) continue;
    lowest_ms = span->now->watermark_ms;
    holder = sender;
  }
  return holder;
}

}  // namespace weir::diagnosis
