#include <weir/coordination/job_history.hpp>

#include <algorithm>
#include <cmath>
#include <utility>

namespace weir {
namespace {

constexpr std::int64_t kStepMs = JobHistory::kStep.count();

/// Rounds to four significant digits, to keep floating-point noise out of the JSON.
double four_digits(double value) {
  if (value == 0) return 0;
  const double exponent = 3 - std::floor(std::log10(std::abs(value)));
  const double scale = std::pow(10.0, std::abs(exponent));
  return exponent > 0 ? std::round(value * scale) / scale : std::round(value / scale) * scale;
}

}  // namespace

void JobHistory::add(const HistoryStep& step) {
  for (const api::EventInfo& event : step.events) add(event);
  const bool well_formed = step.at_ms > 0 && step.at_ms % kStepMs == 0 && step.vertices.size() <= kMostVertices &&
                           step.values.size() == kJobSeries.size() + step.vertices.size() * kVertexSeries.size();
  if (!well_formed) return;
  // The step is far older than the history: the clock was set back, or the earlier steps came from a clock that was far ahead.
  if (!steps_.empty() && steps_.back().at_ms - step.at_ms > 2 * kSpan.count()) steps_.clear();
  const auto place = std::ranges::lower_bound(steps_, step.at_ms, {}, &Kept::at_ms);
  if (place != steps_.end() && place->at_ms == step.at_ms) return;
  const Kept* neighbour = place != steps_.begin() ? &*std::prev(place) : place != steps_.end() ? &*place : nullptr;
  const bool same_plan = neighbour != nullptr && *neighbour->vertices == step.vertices;
  auto vertices = same_plan ? neighbour->vertices : std::make_shared<const std::vector<std::string>>(step.vertices);
  steps_.insert(place, {step.at_ms, std::move(vertices), step.values});
  while (steps_.back().at_ms - steps_.front().at_ms >= kSpan.count()) steps_.pop_front();
}

void JobHistory::add(const api::EventInfo& event) {
  const auto [first, end] = std::ranges::equal_range(events_, event.at_ms, {}, &api::EventInfo::at_ms);
  // A copy that has passed through an older node lacks the other fields.
  const auto is_same = [&](const api::EventInfo& one) {
    return one.kind == event.kind && one.text == event.text && one.node == event.node;
  };
  if (std::any_of(first, end, is_same)) return;
  events_.insert(end, event);
  if (events_.size() > kMostEvents) events_.pop_front();
}

api::HistoryInfo JobHistory::since(std::int64_t from_ms, const std::string& vertex) const {
  api::HistoryInfo info{.from_ms = from_ms, .step_ms = kStepMs};
  info.events.assign(std::ranges::lower_bound(events_, from_ms, {}, &api::EventInfo::at_ms), events_.end());
  const auto first = std::ranges::lower_bound(steps_, from_ms, {}, &Kept::at_ms);
  if (first == steps_.end()) return info;
  info.from_ms = first->at_ms;
  const auto point_of = [&](const Kept& step) { return static_cast<std::size_t>((step.at_ms - info.from_ms) / kStepMs); };
  std::array<std::vector<std::optional<double>>, kJobSeries.size() + kVertexSeries.size()> series;
  const auto put = [&](std::size_t which, const Kept& step, std::size_t value) {
    if (!std::isfinite(step.values[value])) return;
    series[which].resize(point_of(steps_.back()) + 1);
    series[which][point_of(step)] = four_digits(step.values[value]);
  };
  for (auto step = first; step != steps_.end(); ++step) {
    for (std::size_t i = 0; i < kJobSeries.size(); ++i) put(i, *step, i);
    const auto place = static_cast<std::size_t>(std::ranges::find(*step->vertices, vertex) - step->vertices->begin());
    if (place == step->vertices->size()) continue;
    for (std::size_t i = kJobSeries.size(); i < series.size(); ++i) put(i, *step, place * kVertexSeries.size() + i);
  }
  for (std::size_t i = 0; i < series.size(); ++i) {
    const std::string_view name = i < kJobSeries.size() ? kJobSeries[i] : kVertexSeries[i - kJobSeries.size()];
    if (!series[i].empty()) info.series[std::string(name)] = std::move(series[i]);
  }
  return info;
}

std::vector<std::optional<double>> JobHistory::trend(std::string_view series, std::size_t points, Duration each) const {
  std::vector<std::optional<double>> means(points);
  const auto which = static_cast<std::size_t>(std::ranges::find(kJobSeries, series) - kJobSeries.begin());
  if (which == kJobSeries.size() || each.count() <= 0) return means;
  std::vector<double> counts(points);
  for (auto step = steps_.rbegin(); step != steps_.rend(); ++step) {
    const auto back = static_cast<std::size_t>(steps_.back().at_ms / each.count() - step->at_ms / each.count());
    if (back >= points) break;
    if (!std::isfinite(step->values[which])) continue;
    means[points - 1 - back] = means[points - 1 - back].value_or(0) + step->values[which];
    ++counts[points - 1 - back];
  }
  for (std::size_t point = 0; point < points; ++point) {
    if (means[point]) means[point] = four_digits(*means[point] / counts[point]);
  }
  return means;
}

std::vector<HistoryStep> JobHistory::steps() const {
  std::vector<HistoryStep> all;
  all.reserve(steps_.size() + 1);
  if (!events_.empty()) all.push_back({.events = {events_.begin(), events_.end()}});
  for (const Kept& step : steps_) all.push_back({step.at_ms, *step.vertices, step.values});
  return all;
}

}  // namespace weir
