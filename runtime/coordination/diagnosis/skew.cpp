#include <weir/coordination/skew.hpp>

#include <algorithm>
#include <cmath>

#include <weir/coordination/phrases.hpp>

namespace weir::diagnosis {
namespace {

constexpr double kMoreThanOthers = 1.5;
constexpr double kFarMoreThanOthers = 2;

/// A task, and the median of the other tasks of its vertex.
struct Comparison {
  double in_per_s = 0;
  double others_in_per_s = 0;
  double occupied = 0;
  double others_occupied = 0;
  double share = 0;       // of the vertex's records
  double even_work = 0;   // the utilization of each task if the load were even
  double deviations = 0;  // by how many standard deviations the task's records exceed an even share

  std::string text() const {
    return " is busy " + phrase::percent(occupied) + " of the time, the others " + phrase::percent(others_occupied);
  }
};

double median_of(std::vector<double> values) {
  std::ranges::sort(values);
  return (values[(values.size() - 1) / 2] + values[values.size() / 2]) / 2;
}

/// Absent for the only task of a vertex.
std::optional<Comparison> compare_with_others(const JobPicture& picture, std::uint32_t task) {
  const std::vector<std::uint32_t>& tasks = picture.vertices[picture.vertex_of(task)].tasks;
  if (tasks.size() < 2) return std::nullopt;
  const auto count = static_cast<double>(tasks.size());
  std::vector<double> records;
  std::vector<double> occupied;
  double mean_per_s = 0;
  double mean_work = 0;
  for (const std::uint32_t one : tasks) {
    const TaskSpan& span = *picture.tasks[one];
    mean_per_s += span.in_per_s() / count;
    mean_work += (span.time.busy + span.time.waiting()) / count;
    if (one == task) continue;
    records.push_back(span.in_per_s());
    occupied.push_back(span.time.occupied());
  }
  const TaskSpan& own = *picture.tasks[task];
  Comparison comparison{own.in_per_s(), median_of(records), own.time.occupied(), median_of(occupied)};
  if (mean_per_s == 0) return comparison;
  comparison.share = own.in_per_s() / (count * mean_per_s);
  comparison.even_work = mean_work;
  comparison.deviations = (own.in_per_s() - mean_per_s) * std::sqrt(own.seconds / mean_per_s);
  return comparison;
}

bool is_hot_key(const api::HotKeyInfo& key, const Comparison& task, Work work) {
  constexpr double kKeyFillsTask = 0.45;   // of the task's records
  constexpr double kHotAtFullSpeed = 0.3;  // of all records
  if (task.in_per_s <= kMoreThanOthers * task.others_in_per_s || key.share < kKeyFillsTask * task.share) return false;
  return work != Work::Light || (task.in_per_s > kFarMoreThanOthers * task.others_in_per_s && key.share >= kHotAtFullSpeed);
}

/// False if the tasks would also be too slow with an even distribution.
bool is_skew(const Bottleneck& bottleneck, const Comparison& task, Work work) {
  constexpr double kBeyondChance = 4;
  if (work == Work::Light || task.in_per_s <= kFarMoreThanOthers * task.others_in_per_s || task.deviations < kBeyondChance) return false;
  return bottleneck.overload ? task.even_work * *bottleneck.overload < 1 : work == Work::Heavy;
}

}  // namespace

std::optional<Finding> find_skew(const JobPicture& picture, const Bottleneck& bottleneck, Work work) {
  const std::uint32_t vertex = picture.vertex_of(bottleneck.task);
  const auto keyed = [&](const ShapeEdge& edge) { return edge.to == vertex && edge.routing == Routing::Kind::Key; };
  const std::optional<Comparison> task = compare_with_others(picture, bottleneck.task);
  if (!task || std::ranges::none_of(picture.shape.edges, keyed)) return std::nullopt;
  const std::string name = task_text(picture.shape, bottleneck.task);
  const auto place = [&](const char* mark) { return Place{vertex, picture.head(vertex).name, bottleneck.task, {}, mark}; };
  if (const std::optional<api::HotKeyInfo>& key = picture.vertices[vertex].hot_key; key && is_hot_key(*key, *task, work)) {
    return Finding{
        .cause = Cause::HotKey,
        .sentence = "hot key " + phrase::key(key->key) + " is the bottleneck: it has " + phrase::percent(key->share) +
                    " of the records, so " + name + task->text(),
        .advice = "One task handles all records of a key, so more tasks will not help. Filter the key out, salt it, or pre-aggregate.",
        .place = place("hot key")};
  }
  if (!is_skew(bottleneck, *task, work)) return std::nullopt;
  return Finding{
      .cause = Cause::Skew,
      .sentence = name + " is the bottleneck: it gets " + phrase::percent(task->share) + " of the records and" + task->text(),
      .advice = "The keys are skewed. Turn on 'weir autoscale', which moves busy key groups apart, or use a key with more values.",
      .place = place("bottleneck")};
}

void add_uneven_load(Finding& finding, const JobPicture& picture, std::uint32_t task, std::size_t op) {
  const std::uint32_t vertex = picture.vertex_of(task);
  if (const std::optional<api::HotKeyInfo> key = picture.vertices[vertex].dominant_key()) {
    finding.facts.push_back("hot key " + phrase::key(key->key) + " has " + phrase::percent(key->share) + " of its records");
  }
  const std::optional<Comparison> comparison = compare_with_others(picture, task);
  if (!comparison || comparison->occupied < kMoreThanOthers * comparison->others_occupied) return;
  finding.place.task = task;
  finding.place.node = node_of(picture.job, task);
  const std::string where = finding.place.node.empty() ? "" : " on " + phrase::node(finding.place.node);
  finding.facts.push_back(task_text(picture.shape, task, op) + where + comparison->text());
  if (picture.is_source(vertex)) finding.facts.emplace_back("it shares its task with a source, and one task reads a split");
}

}  // namespace weir::diagnosis
