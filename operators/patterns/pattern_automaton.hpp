// The nondeterministic automaton of a pattern, which gives the transitions of a partial match for a record or a timeout. It sees only which
// conditions hold, not the records, so it serves both Pattern<T> and MATCH_RECOGNIZE. A value.
//
// A state is a list of waits in order of preference, where a wait is one way to continue: after a record of the loop in `a+ b`, a match
// waits for another a and for a b. When a wait ignores a record, a partial match with only that wait remains. The first states correspond
// to the places of pattern_places.hpp.
#pragma once

#include <compare>
#include <map>

#include <weir/operators/pattern_places.hpp>

namespace weir::patterns {

class Automaton {
 public:
  static constexpr std::uint32_t kNoStep = 0xffffffff;

  struct Move {
    std::uint32_t step = kNoStep;  // the number of the condition whose step takes the record
    State to = kComplete;
  };

  /// The transition of a partial match when a timeout expires.
  struct Lapse {
    bool completes = false;  // it was waiting for the absence of a record
    bool times_out = false;
    State rest = kNowhere;  // its other waits
  };

  /// Throws Failure if there are too many steps, or if their greediness is ambiguous.
  explicit Automaton(std::span<const Step> steps);

  std::size_t size() const { return nodes_.size(); }
  State start() const { return start_; }
  /// The conditions that moves() may look at.
  Conditions asked_in(State state) const { return nodes_[state].asked; }
  /// Fills `moves` with the transitions for a record that satisfies the conditions in `holding`, in order of preference.
  void moves(State from, Conditions holding, std::vector<Move>& moves) const;

  /// Returns the time after the last record at which the first wait expires.
  Duration gap_in(State state) const { return nodes_[state].gap; }
  const Lapse& after_gap(State state) const { return nodes_[state].after_gap; }
  /// Returns the transition for when the time limit of the whole pattern expires.
  const Lapse& after_all(State state) const { return nodes_[state].after_all; }

 private:
  /// A greedy loop that the partial match has left. The wait ends with a record that this loop takes.
  struct Rival {
    Conditions condition = 0;
    Conditions until = 0;
    std::int64_t gap_ms = kNoLimit.count();
    bool is_strict = false;
    friend auto operator<=>(const Rival&, const Rival&) = default;
  };

  struct Wait {
    Conditions condition = 0;  // none: the pattern ends with a negative step
    Conditions barred = 0;     // ends this wait
    Conditions refused = 0;
    Conditions forbidden = 0;       // ends the partial match
    Conditions forbidden_next = 0;  // the same, for one record
    Rival rival = {};
    std::int64_t gap_ms = kNoLimit.count();
    State takes_to = kNowhere;
    State passes_to = kNowhere;
    State passes_without_rival_to = kNowhere;
    Contiguity link = Contiguity::Next;
    friend auto operator<=>(const Wait&, const Wait&) = default;
  };
  using Waits = std::vector<Wait>;
  using Known = std::map<Waits, State>;

  struct Node {
    Waits waits = {};
    bool can_end = false;
    Conditions end_barred = 0;
    Conditions asked = 0;
    Duration gap = kNoLimit;
    Lapse after_gap = {};
    Lapse after_all = {};
  };

  static void collect(const Places& places, State from, Wait wait, Node& node);
  State state_of(const Waits& waits, Known& known);
  void link_passes(State state, Known& known);
  void link_lapses(State state, Known& known);
  void count_waits(std::size_t more);

  std::vector<Node> nodes_;
  State start_ = kComplete;
  std::size_t waits_ = 0;
};

}  // namespace weir::patterns
