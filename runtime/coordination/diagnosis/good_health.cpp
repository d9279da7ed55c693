#include <weir/coordination/good_health.hpp>

#include <algorithm>

#include <weir/coordination/bad_field_watch.hpp>
#include <weir/coordination/phrases.hpp>

namespace weir::diagnosis {
namespace {

constexpr std::int64_t kIdleAfterMs = 15'000;  // so that sparse records do not make the status flap
constexpr double kPeakDecay = 0.9;             // per observation
constexpr double kMostHeadroom = 100;          // beyond it, what is measured is mostly not work on records

/// Returns the utilization of the busiest task. A source that sleeps counts as idle.
double peak_utilization(const JobPicture& picture) {
  double most = 0;
  for (std::uint32_t task = 0; task < picture.tasks.size(); ++task) {
    const TaskSpan& span = *picture.tasks[task];
    const bool reads = picture.is_source(picture.vertex_of(task)) && !span.chain.empty();
    const double asleep = reads ? span.chain.front().time.blocking + span.chain.front().time.server : 0;
    most = std::max({most, span.time.busy + span.time.waiting() - asleep, span.capacity_used});
  }
  return most;
}

std::string at_full_speed(const Bottleneck& pace, const Place& place, const std::string& rate) {
  const std::string who = "; " + phrase::name(place.operator_name) + " sets the pace";
  const std::string left = pace.catch_up_s ? phrase::rough_time(*pace.catch_up_s) : "";
  if (pace.demand == Demand::CatchingUp) return "catching up at " + rate + (left.empty() ? "" : ", for about " + left + " more") + who;
  const bool ends = pace.demand == Demand::Bounded && !left.empty();
  return "running at full speed, " + rate + (ends ? ", with input for about " + left : "") + who;
}

/// Adds a fact for each paused or rate-limited source, and for each operator that skips bad rows. Returns true if all sources are paused.
bool add_steering(const JobPicture& picture, std::vector<std::string>& facts) {
  bool all_paused = true;
  for (std::uint32_t id = 0; id < picture.vertices.size(); ++id) {
    for (std::size_t op = 0; op < picture.vertices[id].operators.size(); ++op) {
      const double bad_per_s = picture.vertices[id].operators[op].bad_per_s;
      if (bad_per_s == 0) continue;
      facts.push_back(phrase::name(picture.shape.vertices[id].operators[op].name) + " skips " + phrase::count(bad_per_s, "bad row") +
                      " a second");
    }
    if (!picture.is_source(id)) continue;
    const std::optional<double> limit = picture.limit(id);
    all_paused = all_paused && limit == 0.0;
    if (!limit) continue;
    const std::string state = *limit == 0 ? "paused" : "limited to " + phrase::count(*limit, "record") + " a second";
    facts.push_back("source " + phrase::name(picture.head(id).name) + " is " + state);
  }
  return all_paused;
}

}  // namespace

void add_state_on_disk(const JobPicture& picture, std::vector<std::string>& facts) {
  for (std::uint32_t id = 0; id < picture.vertices.size(); ++id) {
    for (std::size_t op = 0; op < picture.vertices[id].operators.size(); ++op) {
      const auto bytes = static_cast<double>(picture.vertices[id].operators[op].disk_bytes);
      if (bytes == 0) continue;
      facts.push_back(phrase::name(picture.shape.vertices[id].operators[op].name) + " exceeds its memory budget, and keeps " +
                      phrase::bytes(bytes) + " of state on disk");
    }
  }
}

api::HealthInfo GoodHealth::observe(const JobPicture& picture, const Bottleneck* pace, const Explanation* explanation) {
  const std::int64_t now_ms = picture.job.now_ms;
  double read_per_s = 0;
  bool limited = false;
  for (const std::optional<TaskSpan>& span : picture.tasks) {
    read_per_s += span->read_per_s;
    limited = limited || (span->limited && span->read_per_s > 0);
    if (span->in_per_s() > 0) record_ms_ = now_ms;
  }
  if (!began_ms_) began_ms_ = now_ms;
  peak_ = std::max(peak_utilization(picture), kPeakDecay * peak_);

  api::HealthInfo health{.level = "ok"};
  const std::string rate = phrase::count(read_per_s, "record") + " a second";
  if (add_steering(picture, health.facts)) {
    health.activity = "paused";
    health.sentence = "paused: no source reads until it is resumed";
  } else if (pace != nullptr) {
    const Place& place = explanation->finding.place;
    health.activity = "full_speed";
    health.sentence = at_full_speed(*pace, place, rate);
    if (!explanation->reason.empty()) health.facts.insert(health.facts.begin(), explanation->reason);
    Place{.vertex = place.vertex, .operator_name = place.operator_name, .mark = "sets the pace"}.put_into(health);
  } else if (!record_ms_ || now_ms - *record_ms_ >= kIdleAfterMs) {
    health.activity = "idle";
    health.sentence = "idle: no record for " + phrase::rough_time(seconds_of(now_ms - record_ms_.value_or(*began_ms_)));
  } else {
    health.headroom = 1 / std::clamp(peak_, 1 / kMostHeadroom, 1.0);
    const std::string room = *health.headroom >= 10    ? "room for over 10 times as many"
                             : *health.headroom >= 1.2 ? "room for " + phrase::number(*health.headroom) + " times as many"
                                                       : "little room for more";
    health.activity = "keeping_up";
    health.sentence = (limited ? "keeping up with its rate limit: " : "keeping up: ") + rate + ", with " + room;
  }
  add_bad_fields(picture, health.facts);
  add_state_on_disk(picture, health.facts);
  return health;
}

}  // namespace weir::diagnosis
