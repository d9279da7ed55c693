// Compares the matches of a row before and after an update. Reuses its memory. Not thread-safe.
#pragma once

#include <algorithm>

#include <weir/rows/row_bucket.hpp>

namespace weir::rows {

class UpdateMatches {
 public:
  void assign(std::span<const JoinMatch> before, std::span<const JoinMatch> after) {
    const auto [old_rest, new_rest] = std::ranges::mismatch(before, after, {}, &JoinMatch::place, &JoinMatch::place);
    kept_.assign(before.begin(), old_rest);
    lost_.assign(old_rest, before.end());
    gained_.assign(new_rest, after.end());
    if (lost_.empty() || gained_.empty()) return;
    const auto take_from = [](JoinMatches& all, const JoinMatches& sorted) {
      std::erase_if(all, [&](const JoinMatch& match) { return std::ranges::binary_search(sorted, match.place(), {}, &JoinMatch::place); });
    };
    std::ranges::sort(lost_, {}, &JoinMatch::place);
    std::ranges::sort(gained_, {}, &JoinMatch::place);
    JoinMatches common;
    std::ranges::set_intersection(lost_, gained_, std::back_inserter(common), {}, &JoinMatch::place, &JoinMatch::place);
    take_from(lost_, common);
    take_from(gained_, common);
    kept_.insert(kept_.end(), common.begin(), common.end());
  }

  std::span<const JoinMatch> lost() const { return lost_; }
  std::span<const JoinMatch> kept() const { return kept_; }
  std::span<const JoinMatch> gained() const { return gained_; }

 private:
  JoinMatches lost_;
  JoinMatches kept_;
  JoinMatches gained_;
};

}  // namespace weir::rows
