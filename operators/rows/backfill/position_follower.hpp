// Compares the positions of a replay with their targets. A split that one side does not know is at its beginning there. A value.
#pragma once

#include <algorithm>
#include <set>

#include <weir/dataflow/checkpoint_listener.hpp>
#include <weir/dataflow/line_parts.hpp>
#include <weir/rows/position_link.hpp>

namespace weir::rows {

class PositionFollower {
 public:
  void reach(const std::string& name, const SplitPosition& position) {
    reached_rows_ += record_number_of(position) - record_number_of(std::exchange(splits_[name].reached, position));
    compare(name);
  }
  void aim(const std::string& name, const SplitTarget& target) {
    target_rows_ += record_number_of(target.position) - record_number_of(std::exchange(splits_[name].target, target).position);
    compare(name);
  }

  /// These two replace all positions, or all targets.
  void reset(const SplitPositions& positions) {
    for (const auto& [name, split] : splits_) reach(name, {});
    for (const auto& [name, position] : positions) reach(name, position);
  }
  void reset(const SplitTargets& targets) {
    for (const auto& [name, split] : splits_) aim(name, {});
    for (const auto& [name, target] : targets) aim(name, target);
  }

  const SplitTarget& target(const std::string& name) { return splits_[name].target; }
  const std::set<std::string>& behind() const { return behind_; }
  /// True if no split is behind or ahead.
  bool is_exact() const {
    return std::ranges::all_of(
        splits_, [](const auto& split) { return std::is_eq(reading_order(split.second.reached, split.second.target.position)); });
  }
  std::int64_t reached_rows() const { return reached_rows_; }
  std::int64_t target_rows() const { return target_rows_; }

 private:
  struct Split {
    SplitPosition reached;
    SplitTarget target;
  };

  void compare(const std::string& name) {
    if (const Split& split = splits_.at(name); std::is_lt(reading_order(split.reached, split.target.position))) behind_.insert(name);
    else behind_.erase(name);
  }

  std::map<std::string, Split> splits_;
  std::set<std::string> behind_;
  std::int64_t reached_rows_ = 0;
  std::int64_t target_rows_ = 0;
};

}  // namespace weir::rows
