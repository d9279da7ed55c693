#include <weir/operators/pattern_matcher.hpp>

#include <bit>

#include <weir/base/result.hpp>
#include <weir/operators/earliest_match.hpp>

namespace weir::patterns {
namespace {

Outline checked(Outline outline) {
  outline.check();
  return outline;
}

EventTime end_of(EventTime from, Duration limit) { return limit == kNoLimit ? EventTime::max() : from + limit; }

}  // namespace

Matcher::Matcher(Outline outline, Conditions looking_back)
    : outline_(checked(std::move(outline))), automaton_(outline_.steps()), looking_back_(looking_back) {}

Conditions Matcher::ask(Conditions asked, const Trail& run, MatcherClient& client) const {
  Conditions holding = 0;
  for (; asked != 0; asked &= asked - 1) {
    const auto condition = static_cast<std::uint32_t>(std::countr_zero(asked));
    if (client.holds(condition, run)) holding |= Conditions{1} << condition;
  }
  return holding;
}

bool Matcher::feed(Runs& runs, std::uint32_t record, EventTime time, MatcherClient& client) {
  const std::size_t links_before = runs.links.size();
  ++runs.tried;
  Conditions known = 0;  // evaluated conditions that depend only on the record
  Conditions holding = 0;
  const auto advance = [&](const Run& run) {
    const Trail trail{outline_.names(), runs.links, run.link, time, &runs.stretches};
    const Conditions asked = automaton_.asked_in(run.state);
    holding |= ask(asked & ~looking_back_ & ~known, trail, client);
    known |= asked;
    automaton_.moves(run.state, holding | ask(asked & looking_back_, trail, client), moves_);
    for (const Automaton::Move& move : moves_) {
      Run next = run;
      next.state = move.to;
      if (move.step != Automaton::kNoStep) {
        next.link = static_cast<std::uint32_t>(runs.links.size());
        next.last_time = time;
        runs.links.push_back({run.link, record, move.step});
      }
      if (next.link == kNoLink) continue;  // a run begins only with a record
      if (next.state == kComplete) add_complete(runs.complete, next);
      else still_open_.push_back(next);
    }
  };
  still_open_.clear();
  for (const Run& run : runs.open) advance(run);
  advance({.state = automaton_.start(), .first_record = record, .first_time = time});
  settle(runs, time, client);
  return runs.links.size() > links_before;
}

void Matcher::lapse(Runs& runs, MatcherClient& client) {
  const EventTime time = runs.deadline;
  still_open_.clear();
  for (Run run : runs.open) {
    if (deadline_of(run) <= time) {
      const Automaton::Lapse& lapse = end_of_all(run) <= time ? automaton_.after_all(run.state) : automaton_.after_gap(run.state);
      if (lapse.times_out) client.timed_out({outline_.names(), runs.links, run.link, time});
      if (lapse.completes) add_complete(runs.complete, run);
      run.state = lapse.rest;
    }
    if (run.state != kNowhere) still_open_.push_back(run);
  }
  settle(runs, time, client);
}

void Matcher::settle(Runs& runs, EventTime time, MatcherClient& client) {
  while (outline_.skip().how == Skip::None ? !runs.complete.empty() : has_winner(still_open_, runs.complete)) {
    const Run match = take_winner(runs.complete);
    const Trail trail{outline_.names(), runs.links, match.link, time};
    drop_before(still_open_, runs.complete, next_start_after(match, trail));
    client.matched(trail);
  }
  runs.open = still_open_;  // not swapped: a quiet key would keep the memory of a busy one
  runs.deadline = EventTime::max();
  for (const Run& run : runs.open) runs.deadline = std::min(runs.deadline, deadline_of(run));
}

std::int64_t Matcher::next_start_after(const Run& match, const Trail& trail) const {
  const SkipRule& skip = outline_.skip();
  if (skip.how == Skip::None) return 0;
  if (skip.how == Skip::ToNext) return match.start() + 1;
  if (skip.how == Skip::PastLast) return std::int64_t{trail.links[match.link].record} + 1;
  const bool is_missing = trail.count_of(skip.step) == 0;
  std::int64_t start = 0;
  if (!is_missing) start = skip.how == Skip::ToFirst ? trail.first_of(skip.step) : trail.last_of(skip.step);
  if (start > match.start() || skip.on_miss == OnMiss::SkipNothing) return start;
  throw PermanentFailure("the pattern cannot skip to '" + skip.step + "', since " +
                         (is_missing ? "a match has no record of it" : "that is the first record of a match"));
}

EventTime Matcher::end_of_all(const Run& run) const { return end_of(run.first_time, outline_.within()); }

EventTime Matcher::deadline_of(const Run& run) const {
  return std::min(end_of_all(run), end_of(run.last_time, automaton_.gap_in(run.state)));
}

}  // namespace weir::patterns
