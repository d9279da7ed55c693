// Says what a record, or the passing of time, does to a partial match. It sees no records, only which conditions hold, so it serves
// Pattern<T> and MATCH_RECOGNIZE alike. A value.
//
// A state is a list of waits, the preferred one first: after a record of the loop in `a+ b`, a match waits for another a and for a b. A
// record that a wait lets pass leaves a partial match with that wait alone. The first states are the places of pattern_places.hpp.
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

  /// What becomes of a partial match when a time limit is over.
  struct Lapse {
    bool completes = false;  // it waited for a record not to come
    bool times_out = false;
    State rest = kNowhere;  // its other waits
  };

  /// Throws Failure for steps that are too many, or whose greed is ambiguous.
  explicit Automaton(std::span<const Step> steps);

  std::size_t size() const { return nodes_.size(); }
  State start() const { return start_; }
  /// The conditions that moves() may look at.
  Conditions asked_in(State state) const { return nodes_[state].asked; }
  /// Replaces the moves by those of a record, the preferred one first.
  void moves(State from, Conditions holding, std::vector<Move>& moves) const;

  /// The time from the last record after which the first of the waits ends.
  Duration gap_in(State state) const { return nodes_[state].gap; }
  const Lapse& after_gap(State state) const { return nodes_[state].after_gap; }
  /// When the time of the whole pattern is over.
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
