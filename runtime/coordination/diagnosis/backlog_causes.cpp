#include <weir/coordination/backlog_causes.hpp>

#include <algorithm>
#include <utility>

#include <weir/coordination/phrases.hpp>

namespace weir::diagnosis {
namespace {

constexpr double kLongBacklogS = 10;

/// Finds a source that falls behind although it is mostly idle, which means that its server delivers too slowly.
std::optional<Finding> starved_source(const JobPicture& picture, std::uint32_t id) {
  const VertexPicture& vertex = picture.vertices[id];
  if (!vertex.whole || !vertex.backlog || vertex.backlog->bounded || picture.limit(id)) return std::nullopt;
  if (vertex.backlog->growth_per_s.value_or(0) <= 0 || vertex.backlog->seconds.value_or(0) < kLongBacklogS) return std::nullopt;
  const auto idle = [&](std::uint32_t task) { return picture.tasks[task]->time.idle; };
  const double least_idle = idle(std::ranges::min(vertex.tasks, {}, idle));
  if (least_idle < 0.5) return std::nullopt;
  return Finding{.cause = Cause::SlowSource,
                 .sentence = operator_text(picture.head(id)) + " falls behind though it is idle " + phrase::percent(least_idle) +
                             " of the time: the lag is " + phrase::time(*vertex.backlog->seconds) + " and grows",
                 .advice = "Check its server, the network, and options that throttle the source, such as a rate or max_drift.",
                 .place = {.vertex = id, .operator_name = picture.head(id).name, .mark = "falls behind"},
                 .hold = 10s};
}

/// Finds an asynchronous operator whose threads are all in calls, and that receives more records than it completes.
std::optional<Finding> queued_calls(const JobPicture& picture, std::uint32_t task, std::size_t op) {
  constexpr double kAllInUse = 0.97;
  constexpr double kMoreThanAnswered = 1.25;
  const TaskSpan& span = *picture.tasks[task];
  const OperatorSpan& step = span.chain[op];
  const double answered_per_s = static_cast<double>(step.calls.count) / span.seconds;
  if (!step.now->calls || span.capacity_used < kAllInUse || step.in_per_s <= kMoreThanAnswered * answered_per_s) return std::nullopt;
  const std::uint32_t vertex = picture.vertex_of(task);
  const OperatorSum& sum = picture.vertices[vertex].operators[op];
  const std::string& name = picture.shape.vertices[vertex].operators[op].name;
  return Finding{.cause = Cause::SlowCalls,
                 .sentence = phrase::name(name) + " is the bottleneck: " + calls_text(*sum.calls, step.now->peer) + ", so it completes " +
                             phrase::number(sum.calls->per_s) + " of " + phrase::count(sum.in_per_s, "record") + " a second",
                 .advice = std::string(kSlowCallsAdvice),
                 .place = {.vertex = vertex, .operator_name = name, .mark = "bottleneck"},
                 .hold = 8s};  // longer than a span, in which one burst looks the same
}

std::optional<Finding> unwritten_rows(const JobPicture& picture, std::uint32_t task, std::size_t op) {
  const OperatorProfile& profile = *picture.tasks[task]->chain[op].now;
  if (!profile.unwritten || profile.unwritten->seconds < kLongBacklogS) return std::nullopt;
  const std::uint32_t vertex = picture.vertex_of(task);
  const ShapeOperator& sink = picture.shape.vertices[vertex].operators[op];
  return Finding{.cause = Cause::SlowSink,
                 .sentence = operator_text(sink) + " is the bottleneck: its rows have waited " + phrase::time(profile.unwritten->seconds) +
                             " for " + phrase::peer(profile.peer, "its server"),
                 .advice = "Check the system that it writes to. When the sink's buffer is full, it slows the sources down.",
                 .facts = {task_text(picture.shape, task, op) + " holds " + phrase::bytes(static_cast<double>(profile.unwritten->bytes)) +
                           " of unwritten rows"},
                 .place = {.vertex = vertex, .operator_name = sink.name, .mark = "bottleneck"}};
}

}  // namespace

void find_backlogs(const JobPicture& picture, Findings& findings) {
  const auto add = [&](std::optional<Finding> finding) {
    const auto names_it = [&](const Finding& other) {
      return is_bottleneck(other.cause) && other.place.operator_name == finding->place.operator_name;
    };
    if (finding && std::ranges::none_of(findings, names_it)) findings.push_back(std::move(*finding));
  };
  for (std::uint32_t id = 0; id < picture.vertices.size(); ++id) {
    add(starved_source(picture, id));
    for (const std::uint32_t task : picture.vertices[id].tasks) {
      for (std::size_t op = 0; op < std::min(picture.tasks[task]->chain.size(), picture.vertices[id].operators.size()); ++op) {
        add(queued_calls(picture, task, op));
        add(unwritten_rows(picture, task, op));
      }
    }
  }
}

}  // namespace weir::diagnosis
