#include <weir/coordination/join_watch.hpp>

#include <algorithm>
#include <cmath>

#include <weir/coordination/phrases.hpp>

namespace weir::diagnosis {
namespace {

// Results for each record.
constexpr double kHighFanOut = 10;
constexpr double kHugeFanOut = 100;

constexpr std::int64_t kLongerThanFiringMs = 20'000;

/// Recognizes a join by its shape: an operator with several inputs, of which one is keyed, global or broadcast.
bool is_join(const JobShape& shape, std::uint32_t vertex) {
  using Kind = Routing::Kind;
  const auto input = [&](const ShapeEdge& edge) { return edge.to == vertex; };
  const auto pairs = [&](const ShapeEdge& edge) {
    return input(edge) && (edge.routing == Kind::Key || edge.routing == Kind::Global || edge.routing == Kind::Broadcast);
  };
  return shape.vertices[vertex].operators.front().kind == GraphNode::Kind::Operator && std::ranges::count_if(shape.edges, input) > 1 &&
         std::ranges::any_of(shape.edges, pairs);
}

}  // namespace

void JoinWatch::Join::follow(std::int64_t now_ms) {
  constexpr double kRise = 0.01;  // this and the next: of the fan-out, in a second
  constexpr double kLastingRise = 0.001;
  constexpr double kGreatRise = 1;  // in matches a second, however many there are
  trend.add(now_ms, fan_out);
  long_trend.add(now_ms, fan_out);
  const bool goes_on = rises && long_trend.steady_rise_per_s(1min).value_or(0) > std::min(kLastingRise * fan_out, kGreatRise);
  rises = goes_on || trend.per_s(5s).value_or(0) > kRise * fan_out;
}

void JoinWatch::observe(const JobPicture& picture) {
  for (std::uint32_t id = 0; id < picture.vertices.size(); ++id) {
    const VertexPicture& vertex = picture.vertices[id];
    if (!vertex.whole || !is_join(picture.shape, id)) continue;
    const OperatorSum& sum = vertex.operators.front();
    Join& join = joins_[id];
    // A join may take longer than a span for one batch.
    join.fan_out = sum.out_per_s / std::max(sum.in_per_s, 1 / picture.tasks[vertex.tasks.front()]->seconds);
    if (sum.in_per_s == 0 && sum.records_in > 0) {
      const double so_far = static_cast<double>(sum.records_out) / static_cast<double>(sum.records_in);
      join.fan_out = sum.out_per_s > 0 && so_far >= kHighFanOut ? so_far : join.fan_out;
    }
    join.follow(picture.job.now_ms);
    if (sum.out_per_s > 0) join.least = std::min(join.least.value_or(join.fan_out), join.fan_out);
    if (join.fan_out < kHighFanOut) join.high_ms.reset();
    else if (!join.high_ms) join.high_ms = picture.job.now_ms;
    join.lasting = join.high_ms && (sum.records_out >= 3 * sum.records_in || picture.job.now_ms - *join.high_ms >= kLongerThanFiringMs);
  }
}

Finding JoinWatch::finding_of(const JobPicture& picture, std::uint32_t vertex, const Join& join) {
  const std::string& name = picture.head(vertex).name;
  Finding finding{Cause::ExplodingJoin, Level::Slow,
                  "join " + phrase::name(name) + " explodes: each record finds " + phrase::number(std::round(join.fan_out)) + " matches",
                  "Look for a key that stands for 'unknown' and filter it out, join on more columns, or narrow the join's time range."};
  finding.place = {.vertex = vertex, .operator_name = name, .mark = "exploding join"};
  finding.began_ms = join.high_ms;
  if (join.least && *join.least < join.fan_out / 2)
    finding.facts.push_back("earlier, the number of matches per record was " + phrase::number(*join.least));
  if (const std::optional<api::HotKeyInfo>& key = picture.vertices[vertex].hot_key) {
    const std::string text = phrase::key(key->key);
    finding.sentence += ", " + phrase::percent(key->share) + " have the key " + text;
    if (picture.vertices[vertex].dominant_key()) finding.against_scaling = "the join explodes on the key " + text;
  }
  const OperatorSum& sum = picture.vertices[vertex].operators.front();
  finding.facts.push_back("it receives " + phrase::count(sum.in_per_s, "record") + " a second and emits " + phrase::number(sum.out_per_s));
  return finding;
}

std::optional<Finding> JoinWatch::explain(const JobPicture& picture, std::uint32_t bottleneck,
                                          std::optional<std::uint32_t> overloaded) const {
  const std::set<std::uint32_t> upstream = picture.upstream(bottleneck);
  std::optional<std::uint32_t> worst;
  for (const auto& [vertex, join] : joins_) {
    if (!join.lasting || !upstream.contains(vertex)) continue;
    const bool to_blame = join.fan_out >= kHugeFanOut || join.rises || vertex == overloaded;
    if (to_blame && (!worst || join.fan_out > joins_.at(*worst).fan_out)) worst = vertex;
  }
  return worst ? std::optional(finding_of(picture, *worst, joins_.at(*worst))) : std::nullopt;
}

void JoinWatch::find(const JobPicture& picture, Findings& findings) const {
  for (const auto& [vertex, join] : joins_) {
    const auto is_named = [id = vertex](const Finding& other) { return other.cause == Cause::ExplodingJoin && other.place.vertex == id; };
    if (!join.lasting || join.fan_out < kHugeFanOut || std::ranges::any_of(findings, is_named)) continue;
    if (!join.rises && !picture.vertices[vertex].dominant_key()) continue;
    Finding finding = finding_of(picture, vertex, join);
    finding.level = Level::Warning;
    if (join.rises) finding.sentence += ", and the matches keep growing";
    finding.hold = 10s;  // longer than a span, in which one burst looks like growth
    finding.linger = 60s;
    findings.push_back(std::move(finding));
  }
}

}  // namespace weir::diagnosis
