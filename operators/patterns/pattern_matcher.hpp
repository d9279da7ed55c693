// Moves the runs of a key on, by a record or by time, and applies the skip strategy. It knows no record type: it asks its client whether a
// condition holds, and tells it of matches. It keeps nothing of a key between calls. One thread.
#pragma once

#include <weir/operators/match.hpp>
#include <weir/operators/pattern_automaton.hpp>
#include <weir/operators/pattern_outline.hpp>

namespace weir::patterns {

class MatcherClient {
 public:
  virtual ~MatcherClient() = default;
  /// For the record that is being tried.
  virtual bool holds(std::uint32_t condition, const Trail& run) = 0;
  virtual void matched(const Trail& run) = 0;
  virtual void timed_out(const Trail& run) = 0;
};

class Matcher {
 public:
  /// Conditions that are not `looking_back` are asked once for a record. Throws Failure for a mistake in the pattern.
  Matcher(Outline outline, Conditions looking_back);

  const Outline& outline() const { return outline_; }

  /// Tries the key's next record, which has this number if a run takes it. Returns whether one did. The time is before runs.deadline.
  bool feed(Runs& runs, std::uint32_t record, EventTime time, MatcherClient& client);
  /// Moves time on to runs.deadline.
  void lapse(Runs& runs, MatcherClient& client);

 private:
  Conditions ask(Conditions asked, const Trail& run, MatcherClient& client) const;
  void settle(Runs& runs, EventTime time, MatcherClient& client);
  std::int64_t next_start_after(const Run& match, const Trail& trail) const;
  EventTime end_of_all(const Run& run) const;
  EventTime deadline_of(const Run& run) const;

  Outline outline_;
  Automaton automaton_;
  Conditions looking_back_;
  std::vector<Automaton::Move> moves_;
  std::vector<Run> still_open_;
};

}  // namespace weir::patterns
