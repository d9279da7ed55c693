#include <weir/operators/pattern_automaton.hpp>

#include <algorithm>
#include <bit>

#include <weir/base/result.hpp>

namespace weir::patterns {

Automaton::Automaton(std::span<const Step> steps) {
  const Places places = unroll(steps);
  start_ = places.start;
  nodes_.resize(places.all.size());
  for (State state = 0; state < nodes_.size(); ++state) {
    collect(places, state, {}, nodes_[state]);
    count_waits(nodes_[state].waits.size());
  }
  Known known;
  for (State state = 0; state < nodes_.size(); ++state) {  // nodes_ grows during the loop
    link_passes(state, known);
    link_lapses(state, known);
  }
  for (Node& node : nodes_) {
    for (const Wait& wait : node.waits) {
      node.asked |= wait.condition | wait.barred | wait.refused | wait.forbidden | wait.forbidden_next;
      node.asked |= wait.rival.condition | wait.rival.until;
      if (wait.condition != 0) node.asked |= nodes_[wait.takes_to].end_barred;
    }
  }
}

/// Adds the waits of all places that are reachable without consuming a record. `wait` accumulates the guards along the path.
void Automaton::collect(const Places& places, State from, Wait wait, Node& node) {
  const Place* negative = nullptr;  // the previous place, if it belongs to a negative step
  for (; from != kNowhere && from != kComplete; from = places.all[from].leaves) {
    const Place& place = places.all[from];
    wait.barred |= place.barred;
    wait.forbidden |= place.forbidden;
    if (place.kind == Place::Kind::Not) {
      (place.link == Contiguity::NotNext ? wait.forbidden_next : wait.forbidden) |= place.condition;
      negative = &place;
      continue;
    }
    if (place.is_first_round) negative = nullptr;
    if (place.kind == Place::Kind::Group) {
      collect(places, place.enters, wait, node);
      continue;
    }
    Wait& taking = node.waits.emplace_back(wait);
    taking.condition = place.condition;
    taking.barred |= place.until;
    taking.refused = place.refused;
    taking.gap_ms = place.gap.count();
    taking.takes_to = place.enters;
    taking.link = place.link;
    if (!place.is_greedy || place.leaves == kNowhere) continue;
    if (wait.rival.condition != 0)
      throw Failure("pattern: an optional greedy step follows another greedy one; make only one of them greedy");
    wait.rival = {place.condition, place.until | place.refused, place.gap.count(), place.link == Contiguity::Next};
  }
  if (from == kNowhere) return;
  if (negative == nullptr) {
    node.can_end = true;
    node.end_barred = wait.barred;
    return;
  }
  wait.link = Contiguity::FollowedBy;
  wait.gap_ms = negative->gap.count();
  if (negative->link == Contiguity::NotNext) {
    wait.forbidden_next |= wait.forbidden;
    wait.passes_to = wait.passes_without_rival_to = kComplete;
  }
  node.waits.push_back(wait);
}

State Automaton::state_of(const Waits& waits, Known& known) {
  const auto [entry, is_new] = known.emplace(waits, static_cast<State>(nodes_.size()));
  if (is_new) {
    count_waits(waits.size());
    nodes_.push_back({.waits = waits});
  }
  return entry->second;
}

void Automaton::count_waits(std::size_t more) {
  constexpr std::size_t kMostWaits = 1'000'000;  // about 100 MB, and more than the limits of MATCH_RECOGNIZE allow
  waits_ += more;
  if (waits_ > kMostWaits) throw Failure("pattern: its automaton is too large; use smaller numbers in times(), or fewer optional steps");
}

void Automaton::link_passes(State state, Known& known) {
  for (std::size_t i = 0; i < nodes_[state].waits.size(); ++i) {
    Wait alone = nodes_[state].waits[i];
    if (alone.link == Contiguity::Next || alone.passes_to != kNowhere) continue;
    alone.forbidden_next = 0;
    if (alone.rival.is_strict) alone.rival = {};
    const State with_rival = state_of({alone}, known);
    alone.rival = {};
    const State without_rival = state_of({alone}, known);
    nodes_[state].waits[i].passes_to = with_rival;
    nodes_[state].waits[i].passes_without_rival_to = without_rival;
  }
}

void Automaton::link_lapses(State state, Known& known) {
  std::int64_t gap_ms = kNoLimit.count();
  for (const Wait& wait : nodes_[state].waits) gap_ms = std::min({gap_ms, wait.gap_ms, wait.rival.gap_ms});
  Lapse after_gap;
  Lapse after_all;
  Waits rest;
  for (Wait wait : nodes_[state].waits) {
    const bool completes = wait.condition == 0 && wait.forbidden_next == 0;
    (completes ? after_all.completes : after_all.times_out) = true;
    if (wait.gap_ms == gap_ms) {
      (completes ? after_gap.completes : after_gap.times_out) = true;
      continue;
    }
    if (wait.rival.gap_ms == gap_ms) wait.rival = {};
    if (wait.passes_to != kComplete) wait.passes_to = wait.passes_without_rival_to = kNowhere;
    rest.push_back(wait);
  }
  if (!rest.empty()) {
    after_gap.times_out = false;
    after_gap.rest = state_of(rest, known);
  }
  Node& node = nodes_[state];
  node.gap = Duration(gap_ms);
  node.after_gap = after_gap;
  node.after_all = after_all;
}

void Automaton::moves(State from, Conditions holding, std::vector<Move>& moves) const {
  moves.clear();
  Conditions forbidden = 0;
  for (const Wait& wait : nodes_[from].waits) {
    const bool has_rival = (holding & wait.rival.until) == 0;
    if ((holding & (wait.barred | (has_rival ? wait.rival.condition : 0))) != 0) continue;
    forbidden |= wait.forbidden | wait.forbidden_next;
    if ((holding & wait.forbidden_next) != 0) continue;
    const bool fits = (holding & wait.condition) != 0;
    if (fits && (holding & wait.refused) == 0) {
      const auto step = static_cast<std::uint32_t>(std::countr_zero(wait.condition));
      const Node& to = nodes_[wait.takes_to];
      if (!to.waits.empty()) moves.push_back({step, wait.takes_to});
      if (to.can_end && (holding & to.end_barred) == 0) moves.push_back({step, kComplete});
    }
    if (wait.link == Contiguity::FollowedByAny || (wait.link == Contiguity::FollowedBy && !fits)) {
      moves.push_back({kNoStep, has_rival ? wait.passes_to : wait.passes_without_rival_to});
    }
  }
  if ((holding & forbidden) != 0) std::erase_if(moves, [](const Move& move) { return move.to != kComplete; });
}

}  // namespace weir::patterns
