// Unrolls the loops and groups of a pattern into a graph. Each node (Place) is a position that a partial match can reach.
//
// Places are numbered from the end of the pattern back to its start. Checkpoints hold these numbers, so their order must not change.
#pragma once

#include <span>

#include <weir/operators/pattern_steps.hpp>

namespace weir::patterns {

using State = std::uint32_t;
inline constexpr State kComplete = 0;
inline constexpr State kNowhere = 0xffffffff;

struct Place {
  enum class Kind : std::uint8_t { End, Take, Not, Group };

  Kind kind = Kind::End;
  Conditions condition = 0;
  Contiguity link = Contiguity::Next;
  Duration gap = kNoLimit;
  State enters = kNowhere;  // Take: the place after the record. Group: the first place of a round
  State leaves = kNowhere;  // the place that is reached without a record
  bool is_first_round = false;
  bool is_greedy = false;
  Conditions refused = 0;    // such a record is not taken
  Conditions until = 0;      // such a record ends the wait here
  Conditions barred = 0;     // such a record ends the wait here and at the places that `leaves` leads to
  Conditions forbidden = 0;  // such a record ends the partial match
};

struct Places {
  std::vector<Place> all;
  State start = kComplete;
};

Places unroll(std::span<const Step> steps);

}  // namespace weir::patterns
