// Equal ranges of key groups are unequal work when some keys are hot. From the records that each bin of groups got (key_ranges.hpp) this
// finds the ranges whose busiest has least to do. A single bin is never cut, so one key that has most records stays with one task. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <weir/coordination/job_change.hpp>
#include <weir/graph/job_shape.hpp>

namespace weir {

/// Records of late, by the vertex that got them and by bin.
using KeyLoads = std::map<std::uint32_t, std::vector<std::uint64_t>>;

/// The part of all records that the busiest task gets.
double hottest_share(const std::vector<std::uint64_t>& loads, const KeyRanges& ranges);
/// As many ranges, cut where that share is least. There must be a bin for each task.
KeyRanges balanced(const std::vector<std::uint64_t>& loads, KeyRanges ranges);

/// Other ranges for each vertex whose busiest task would get at least a sixth less. Empty when there is none.
std::optional<ProposedChange> spread_keys(const JobShape& shape, const JobPlan& plan, const KeyLoads& loads);

}  // namespace weir
