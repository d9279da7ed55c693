#include <weir/coordination/verdict.hpp>

#include <algorithm>
#include <tuple>
#include <utility>

namespace weir::diagnosis {
namespace {

constexpr std::int64_t kGapMs = 2500;          // a cause may be missing from one observation
constexpr std::int64_t kCarriedMs = 30'000;    // for a new plan or leader to have metrics again
constexpr std::int64_t kRememberMs = 120'000;  // a cause that returns within this time is flapping
constexpr std::uint32_t kMostDoublings = 2;
constexpr std::int64_t kRewordMs = 5000;
constexpr std::size_t kMostFacts = 8;

}  // namespace

void Verdict::observe(std::int64_t now_ms, Findings findings, const std::optional<api::HealthInfo>& otherwise, const std::string& quoted) {
  std::erase_if(tracks_, [&](const auto& entry) { return std::abs(now_ms - entry.second.seen_ms) > kRememberMs; });
  std::map<Cause, Findings> by_cause;
  for (Finding& finding : findings) by_cause[finding.cause].push_back(std::move(finding));
  for (auto& [cause, of_it] : by_cause) see(now_ms, std::move(of_it));

  const std::vector<const Track*> tracks = shown(now_ms);
  against_scaling_ = tracks.empty() ? "" : tracks.front()->finding.against_scaling;
  if (tracks.empty()) {
    if (otherwise) say(now_ms, *otherwise, {quoted});
    else if (health_.cause) say(now_ms, {.sentence = "waiting for metrics"}, {});
    return;
  }
  api::HealthInfo health = tracks.front()->finding.shown();
  health.since_ms = tracks.front()->began_ms;
  std::vector<std::string> others;
  QuotedMessages repeated = tracks.front()->finding.quoted;
  for (const Track* track : tracks) {
    if (now_ms - track->seen_ms > kGapMs) continue;
    if (track != tracks.front()) {
      others.push_back(track->finding.sentence);
      repeated.in_facts.push_back(track->finding.quoted.in_sentence);
    }
    others.insert(others.end(), track->elsewhere.begin(), track->elsewhere.end());
  }
  health.facts.insert(health.facts.begin(), others.begin(), others.end());
  if (health.facts.size() > kMostFacts) repeated.in_facts.clear();  // a quotation may be among the omitted facts
  health.facts.resize(std::min(health.facts.size(), kMostFacts));
  say(now_ms, std::move(health), std::move(repeated));
}

void Verdict::see(std::int64_t now_ms, Findings of_one_cause) {
  const auto [entry, is_new] = tracks_.try_emplace(of_one_cause.front().cause);
  Track& track = entry->second;
  // Among equally severe findings, keep the operator that was named before.
  const auto order = [&](const Finding& one) { return std::pair(one.level, one.place.operator_name != track.finding.place.operator_name); };
  std::ranges::stable_sort(of_one_cause, {}, order);
  track.finding = std::move(of_one_cause.front());
  track.elsewhere.clear();
  for (std::size_t i = 1; i < of_one_cause.size(); ++i) track.elsewhere.push_back(std::move(of_one_cause[i].sentence));

  const std::int64_t gone_ms = now_ms - std::exchange(track.seen_ms, now_ms);
  if (std::exchange(track.carried_over, false) && gone_ms <= kCarriedMs) {
    track.seen_from_ms = std::min(now_ms, track.began_ms);
  } else if (is_new || gone_ms < 0 || (!track.shown_ms && gone_ms > kGapMs)) {
    track.seen_from_ms = now_ms;
    track.began_ms = track.finding.began_ms.value_or(now_ms);
  }
  track.began_ms = std::min(track.began_ms, track.finding.began_ms.value_or(now_ms));
  if (track.shown_ms || now_ms - track.seen_from_ms < track.finding.hold.count()) return;
  track.shown_ms = now_ms;
  if (std::exchange(track.was_shown, true)) track.returns = std::min(track.returns + 1, kMostDoublings);
}

std::vector<const Verdict::Track*> Verdict::shown(std::int64_t now_ms) {
  std::vector<const Track*> tracks;
  for (auto& [cause, track] : tracks_) {
    if (now_ms - track.seen_ms > track.finding.linger.count() << track.returns) track.shown_ms.reset();
    if (track.shown_ms) tracks.push_back(&track);
  }
  // A current cause outranks one that only lingers, and a job's problem outranks a node's. Among bottlenecks, the oldest wins.
  std::ranges::sort(tracks, {}, [&](const Track* track) {
    const Cause cause = track->finding.cause;
    const std::int64_t gone_ms = now_ms - track->seen_ms;
    const bool alike = is_bottleneck(cause) && cause != Cause::ExplodingJoin;
    return std::tuple(gone_ms > kGapMs ? gone_ms : 0, track->finding.level, track->finding.of_node, alike ? Cause::HotKey : cause,
                      *track->shown_ms, cause);
  });
  return tracks;
}

void Verdict::say(std::int64_t now_ms, api::HealthInfo health, QuotedMessages quoted) {
  const auto gist = [](const api::HealthInfo& one) {
    return std::tuple(std::string_view(one.level), one.cause, one.vertex, one.node, one.activity);
  };
  const bool measures = health.level != "unknown" && health.level != "ended" && health.level != "failed";
  if (measures && gist(health) == gist(health_) && std::abs(now_ms - worded_ms_) < kRewordMs) return;
  health_ = std::move(health);
  quoted_ = std::move(quoted);
  worded_ms_ = now_ms;
}

void Verdict::withdraw() {
  for (auto& [cause, track] : tracks_) {
    if (!track.shown_ms) continue;
    track.shown_ms.reset();
    track.was_shown = false;
    track.carried_over = true;
  }
  worded_ms_ = 0;
}

void Verdict::skip(std::int64_t gap_ms) {
  for (auto& [cause, track] : tracks_) {
    track.seen_ms += gap_ms;
    track.seen_from_ms += gap_ms;
  }
}

void Verdict::inherit(Cause cause, std::int64_t since_ms, std::int64_t at_ms) {
  tracks_[cause] = {.began_ms = since_ms, .seen_ms = at_ms, .carried_over = true};
}

}  // namespace weir::diagnosis
