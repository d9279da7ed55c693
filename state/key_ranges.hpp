// Which task of an operator owns which key groups. Each has a range; they are equally long unless hot keys made it better to cut them
// elsewhere. A value.
#pragma once

#include <algorithm>
#include <vector>

#include <weir/state/key_group.hpp>

namespace weir {

struct KeyRanges {
  std::uint32_t tasks = 1;
  std::uint32_t groups = kDefaultKeyGroups;
  std::vector<KeyGroup> cuts = {};  // the first group of each task but the first, ascending; empty: equal ranges

  KeyGroupRange of(std::uint32_t task) const {
    if (cuts.empty()) return groups_of_task(task, tasks, groups);
    return {task == 0 ? 0 : cuts[task - 1], task == cuts.size() ? groups : cuts[task]};
  }
  std::uint32_t task_of(KeyGroup group) const {
    if (cuts.empty()) return task_of_group(group, tasks, groups);
    return static_cast<std::uint32_t>(std::upper_bound(cuts.begin(), cuts.end(), group) - cuts.begin());
  }
};

/// Records are counted by bins of neighbouring key groups, at most 256: a bin has 2 to the power of this many.
constexpr std::uint32_t bin_shift(std::uint32_t groups) {
  std::uint32_t shift = 0;
  while ((groups - 1) >> shift >= 256) ++shift;
  return shift;
}

}  // namespace weir
