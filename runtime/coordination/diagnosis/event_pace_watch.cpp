#include <weir/coordination/event_pace_watch.hpp>

#include <algorithm>
#include <cmath>
#include <optional>

#include <weir/coordination/phrases.hpp>

namespace weir::diagnosis {
namespace {

constexpr std::int64_t kLeastSlowPeriodMs = 15'000;
constexpr std::int64_t kLongestPauseMs = 60'000;  // between two records of a period
constexpr double kSlowEventPace = 0.01;           // of the clock's; seconds that are read as milliseconds have 0.001
constexpr double kLeastEventLagS = 2 * 86400;     // event times that are dates stand still for a day

struct EventProgress {
  std::uint64_t records_read = 0;
  std::optional<std::int64_t> event_ms = {};  // the newest event time of the input that is furthest behind
};

/// Returns the progress of the sources upstream of a vertex. It has no event time while metrics are missing.
EventProgress event_progress_of(const JobPicture& picture, std::uint32_t vertex) {
  EventProgress progress;
  for (const std::uint32_t id : picture.upstream(vertex)) {
    if (!picture.vertices[id].whole) return {};
    std::uint64_t records_read = 0;
    std::optional<std::int64_t> newest_ms;
    for (const std::uint32_t task : picture.vertices[id].tasks) {
      records_read += picture.tasks[task]->now->records_read;
      for (const OperatorProfile& op : picture.tasks[task]->now->chain) {
        if (op.event_time) newest_ms = std::max(newest_ms, op.event_time->newest_ms);
      }
    }
    // An input that gives no records is not slow: it is silent, idle or finished.
    if (newest_ms && (!picture.is_source(id) || picture.read_per_s(id) > 0))
      progress.event_ms = std::min(progress.event_ms.value_or(*newest_ms), *newest_ms);
    progress.records_read += records_read;
  }
  return progress;
}

Finding slow_event_time(const JobPicture& picture, std::uint32_t vertex, std::size_t op, std::int64_t event_ms) {
  const double now_s = seconds_of(picture.job.now_ms);
  const bool counts_seconds = std::abs(static_cast<double>(event_ms) - now_s) < now_s / 2;
  Finding finding{Cause::SlowEventTime, Level::Warning};
  finding.advice = counts_seconds ? "The event times look like epoch seconds that are read as milliseconds. In SQL, write "
                                    "TO_TIMESTAMP_LTZ(seconds, 0)."
                                  : "Check the column and the unit of the event time.";
  finding.place = {.vertex = vertex, .operator_name = picture.shape.vertices[vertex].operators[op].name, .mark = "waits for the watermark"};
  finding.hold = 0s;
  return finding;
}

std::string watermark_place_text(const JobPicture& picture, std::uint32_t vertex) {
  EventTime watermark = EventTime::max();
  for (const std::uint32_t task : picture.vertices[vertex].tasks)
    watermark = std::min(watermark, EventTime{picture.tasks[task]->now->watermark_ms});
  return watermark == EventTime::min() ? "there is no watermark yet" : "the watermark is at " + to_text(watermark);
}

}  // namespace

void EventPaceWatch::find(const JobPicture& picture, Findings& findings) {
  const std::int64_t now_ms = picture.job.now_ms;
  for (std::uint32_t id = 0; id < picture.vertices.size(); ++id) {
    const std::vector<OperatorSum>& operators = picture.vertices[id].operators;
    if (std::ranges::none_of(operators, &OperatorSum::needs_watermark)) continue;
    const auto [records_read, event_ms] = event_progress_of(picture, id);
    if (!event_ms || seconds_of(now_ms) - seconds_of(*event_ms) < kLeastEventLagS) continue;
    for (std::size_t op = 0; op < operators.size(); ++op) {
      if (!operators[op].needs_watermark || picture.shape.vertices[id].operators[op].kind == GraphNode::Kind::Sink) continue;
      const Period fresh{now_ms, now_ms, *event_ms, records_read, operators[op].records_out};
      Period& period = periods_.try_emplace({id, op}, fresh).first->second;
      if (now_ms - period.end_ms > kLongestPauseMs) period = fresh;
      if (std::exchange(period.records_read, records_read) != records_read) period.end_ms = now_ms;
      const double period_s = seconds_of(period.end_ms - period.begin_ms);
      const double advance_s = seconds_of(*event_ms) - seconds_of(period.first_event_ms);
      const double slow_advance_s = kSlowEventPace * std::max(period_s, seconds_of(kLeastSlowPeriodMs));
      if (period.records_out != fresh.records_out || std::abs(advance_s) > slow_advance_s) period = fresh;
      if (period.end_ms - period.begin_ms < kLeastSlowPeriodMs) continue;
      Finding finding = slow_event_time(picture, id, op, *event_ms);
      finding.sentence = "no window has closed for " + phrase::time(period_s) + ": " + watermark_place_text(picture, id) +
                         ", and event time has " + (advance_s > 0 ? "advanced by only " + phrase::time(advance_s) : "not advanced");
      finding.facts = {"the newest event time is " + to_text(EventTime{*event_ms})};
      finding.began_ms = period.begin_ms;
      findings.push_back(std::move(finding));
      return;  // later operators wait for the same reason
    }
  }
}

}  // namespace weir::diagnosis
