// Advances the partial matches (runs) of a key by a record or by time, and applies the skip strategy. It is independent of the record type:
// its client evaluates conditions and receives the matches. It keeps no per-key state between calls. Not thread-safe.
#pragma once

#include <weir/operators/match.hpp>
#include <weir/operators/pattern_automaton.hpp>
#include <weir/operators/pattern_outline.hpp>

namespace weir::patterns {

class MatcherClient {
 public:
  virtual ~MatcherClient() = default;
  /// Evaluates a condition for the current record.
  virtual bool holds(std::uint32_t condition, const Trail& run) = 0;
  virtual void matched(const Trail& run) = 0;
  virtual void timed_out(const Trail& run) = 0;
};

class Matcher {
 public:
  /// Conditions that are not in `looking_back` are evaluated once per record. Throws Failure if the pattern is invalid.
  Matcher(Outline outline, Conditions looking_back);

  const Outline& outline() const { return outline_; }

  /// Offers the key's next record, with index `record`, and returns whether any run took it. `time` must be before runs.deadline.
  bool feed(Runs& runs, std::uint32_t record, EventTime time, MatcherClient& client);
  /// Advances time to runs.deadline.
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
