// Finds the comparisons between the two sides of a join that follow from its condition.
//
//   conjunct                          comparisons
//   a.x < b.y                         itself; an equality is two comparisons, also with IS NOT DISTINCT FROM
//   ABS(a.x - b.y) < 5                a.x <= b.y + 5 and a.x >= b.y - 5; likewise without ABS, and for TIMESTAMPDIFF
//   ABS(a.x - b.y) < b.z              the same, with the margin b.z on the ends of b
//   a.s LIKE b.pattern                a.s is within the strings that have the pattern's prefix; likewise for STARTSWITH
//   a.x < b.y OR b.y IS NULL          those of the one branch that reads both sides, with an unbounded end where another branch holds
#pragma once

#include <vector>

#include <weir/rows/join_spec.hpp>
#include <weir/rows/range_ends.hpp>

namespace weir::rows {

struct SideComparison {
  RangeEnd stored;
  RangeEnd probe;
  bool is_upper = false;     // the stored value is at most the probe's, and otherwise at least
  Expression conjunct = {};  // the conjunct that it expresses exactly; NULL if it only follows from one
};

std::vector<SideComparison> side_comparisons_of(const Expression& condition, const JoinSpec& spec, std::uint32_t stored_side);

}  // namespace weir::rows
