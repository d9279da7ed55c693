// Manages the spillable state of a task's operators between two steps of the task. It borrows that state. Not thread-safe.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include <weir/state/operator_state.hpp>

namespace weir {

/// The names of an operator and of one of its tables.
using OperatorTable = std::pair<std::string, std::string>;

class TaskDisk {
 public:
  /// Ignores state that stays in memory.
  void add(const OperatorState& state);
  bool is_used() const { return !states_.empty(); }

  /// True if the task should pause because the disk is full or cannot keep up. Warns once each time that the disk fills up.
  bool holds_back();
  bool has_held_back() const { return has_held_back_; }
  /// Performs one step of reducing the memory use of each operator.
  Relief relieve();
  bool is_flushing() const;
  std::vector<OperatorTable> recovered() const;

 private:
  std::vector<const OperatorState*> states_;
  bool has_held_back_ = false;
  bool was_full_ = false;
};

/// Returns the total size in memory and on disk.
std::uint64_t bytes_of_state(const OperatorState& state);

}  // namespace weir
