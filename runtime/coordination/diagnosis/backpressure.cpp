#include <weir/coordination/backpressure.hpp>

#include <algorithm>
#include <map>

namespace weir::diagnosis {
namespace {

// Shares of a task's time.
constexpr double kHardlyIdle = 0.15;  // a source with input waiting is never idle; the rest is a span's beginning
constexpr double kMostlyBackpressured = 0.5;
constexpr double kAlwaysOccupied = 0.97;
constexpr double kWorthFollowing = 0.05;

/// True if a source task reads records soon after they arrive, or reads at its rate limit.
bool reads_on_time(const JobPicture& picture, std::uint32_t task) {
  constexpr double kAtItsLimit = 0.9;
  const TaskSpan& span = *picture.tasks[task];
  const std::uint32_t vertex = picture.vertex_of(task);
  if (const auto limit = picture.limit(vertex); limit.value_or(0) > 0 && picture.read_per_s(vertex) >= kAtItsLimit * *limit) return true;
  // A source that never gets to poll its input cannot know its lag.
  if (span.chain.empty() || span.read_per_s == 0 || span.time.backpressured >= kMostlyBackpressured) return false;
  const std::optional<SourceLag>& lag = span.chain.front().now->lag;
  if (!lag || (lag->bounded && !lag->seconds)) return false;
  if (lag->seconds) return *lag->seconds < kHarmlessLagS;
  return lag->records && static_cast<double>(*lag->records) < kHarmlessLagS * span.read_per_s;
}

/// Returns the share of time in which a source sleeps or waits for its server with no known backlog. Many sources wait for input that way.
double waits_for_input(const TaskSpan& span) {
  if (span.chain.empty()) return 0;
  const OperatorSpan& source = span.chain.front();
  const std::optional<SourceLag>& lag = source.now->lag;
  const bool has_input = lag && (lag->records.value_or(0) > 0 || lag->bytes.value_or(0) > 0);
  return has_input ? 0 : source.time.blocking + source.time.server;
}

double occupied_of(const JobPicture& picture, std::uint32_t task) {
  const TaskSpan& span = *picture.tasks[task];
  return span.time.occupied() - (picture.is_source(picture.vertex_of(task)) ? waits_for_input(span) : 0);
}

bool is_saturated(const JobPicture& picture, std::uint32_t task) {
  const TaskSpan& span = *picture.tasks[task];
  if (span.now->finished) return false;
  if (picture.is_source(picture.vertex_of(task))) {
    if (reads_on_time(picture, task)) return false;
    return span.time.idle + waits_for_input(span) < kHardlyIdle || span.time.backpressured >= kMostlyBackpressured;
  }
  // On an overloaded machine, a lightly loaded task may always be waiting for a core and still keep up.
  return span.time.backpressured >= kMostlyBackpressured || span.time.occupied() - span.time.core / 2 >= kAlwaysOccupied;
}

/// Finds, for a task, the most occupied one among those that it waits for, directly or not.
class CulpritSearch {
 public:
  explicit CulpritSearch(const JobPicture& picture) : picture_(picture), found_(picture.tasks.size()) {}

  std::uint32_t from(std::uint32_t task) {
    if (found_[task]) return *found_[task];
    found_[task] = task;  // terminates the search in a cycle
    const TaskSpan& span = *picture_.tasks[task];
    std::uint32_t culprit = task;
    for (const std::uint32_t receiver : waited_for(span)) {
      const std::uint32_t other = from(receiver);
      // If no task is busy, blame the last task on the path.
      const bool only_waits = culprit == task && span.time.backpressured >= kMostlyBackpressured;
      if (only_waits || occupied_of(picture_, other) > occupied_of(picture_, culprit)) culprit = other;
    }
    found_[task] = culprit;
    return culprit;
  }

 private:
  /// Returns the receivers that have metrics and caused at least half as much backpressure as the slowest one.
  std::vector<std::uint32_t> waited_for(const TaskSpan& span) const {
    std::vector<std::uint32_t> receivers;
    if (span.time.backpressured < kWorthFollowing) return receivers;
    double most = 0;
    for (const OutputSpan& output : span.outputs) {
      for (const auto& [receiver, share] : output.backpressured) most = std::max(most, share);
    }
    for (const OutputSpan& output : span.outputs) {
      for (const auto& [receiver, share] : output.backpressured) {
        if (2 * share >= most && receiver < picture_.tasks.size() && picture_.tasks[receiver]) receivers.push_back(receiver);
      }
    }
    return receivers;
  }

  const JobPicture& picture_;
  std::vector<std::optional<std::uint32_t>> found_;
};

Demand demand_of(const JobPicture& picture, std::uint32_t source) {
  const VertexPicture& vertex = picture.vertices[source];
  if (std::ranges::all_of(vertex.tasks, [&](std::uint32_t task) { return picture.tasks[task]->now->finished; })) return Demand::Bounded;
  if (picture.limit(source).value_or(0) > 0) return Demand::Behind;  // of the rate that was asked for
  if (!vertex.backlog) return Demand::Unknown;
  const Backlog& backlog = *vertex.backlog;
  if (backlog.bounded && !backlog.seconds) return Demand::Bounded;
  if (!backlog.records && !backlog.bytes && !backlog.seconds) return Demand::Unknown;
  if (!backlog.growth_per_s) return Demand::Undecided;
  return *backlog.growth_per_s < 0 ? Demand::CatchingUp : Demand::Behind;
}

std::optional<double> overload_of(const JobPicture& picture, std::uint32_t source) {
  const double read_per_s = picture.read_per_s(source);
  const std::optional<Backlog>& backlog = picture.vertices[source].backlog;
  if (read_per_s == 0) return std::nullopt;
  if (const auto limit = picture.limit(source); limit.value_or(0) > 0) return *limit / read_per_s;
  if (!backlog || !backlog->records || backlog->growth_per_s.value_or(0) <= 0 || backlog->amount() == 0) return std::nullopt;
  return 1 + *backlog->growth_per_s * static_cast<double>(*backlog->records) / backlog->amount() / read_per_s;
}

/// Adds the lag of the sources upstream of a bottleneck: the saturated ones in `pressed`, or all of them if that is empty.
void add_sources(Bottleneck& bottleneck, const JobPicture& picture, const std::set<std::uint32_t>& pressed) {
  for (const std::uint32_t vertex : pressed.empty() ? picture.upstream(picture.vertex_of(bottleneck.task)) : pressed) {
    if (!picture.is_source(vertex)) continue;
    bottleneck.demand = std::max(bottleneck.demand, demand_of(picture, vertex));
    bottleneck.overload = std::max(bottleneck.overload, overload_of(picture, vertex));
    const std::optional<Backlog>& backlog = picture.vertices[vertex].backlog;
    if (!backlog) continue;
    bottleneck.lag_s = std::max(bottleneck.lag_s, backlog->seconds);
    bottleneck.catch_up_s = std::max(bottleneck.catch_up_s, backlog->catch_up_s());
  }
}

}  // namespace

std::vector<Bottleneck> find_bottlenecks(const JobPicture& picture) {
  CulpritSearch search(picture);
  std::map<std::uint32_t, Bottleneck> by_vertex;
  std::map<std::uint32_t, std::set<std::uint32_t>> sources;  // upstream of each bottleneck
  for (std::uint32_t task = 0; task < picture.tasks.size(); ++task) {
    if (!picture.tasks[task] || !is_saturated(picture, task)) continue;
    const std::uint32_t culprit = search.from(task);
    const std::uint32_t vertex = picture.vertex_of(culprit);
    Bottleneck& bottleneck = by_vertex.try_emplace(vertex, Bottleneck{culprit}).first->second;
    if (occupied_of(picture, culprit) > occupied_of(picture, bottleneck.task)) bottleneck.task = culprit;
    if (!picture.is_source(picture.vertex_of(task))) continue;
    bottleneck.sources_wait = std::max(bottleneck.sources_wait, picture.tasks[task]->time.backpressured);
    sources[vertex].insert(picture.vertex_of(task));
  }
  std::vector<Bottleneck> all;
  for (auto& [vertex, bottleneck] : by_vertex) {
    add_sources(bottleneck, picture, sources[vertex]);
    all.push_back(bottleneck);
  }
  std::ranges::stable_sort(all, std::greater(), [&](const Bottleneck& one) { return occupied_of(picture, one.task); });
  return all;
}

}  // namespace weir::diagnosis
