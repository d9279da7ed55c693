// The state of a task's operators that may go to disk, between two steps of the task. Borrows that state. One thread.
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
  /// Passes over state that stays in memory.
  void add(const OperatorState& state);
  bool is_used() const { return !states_.empty(); }

  /// Whether the task should do nothing for now, since the disk is full or behind. Warns once each time that it fills up.
  bool holds_back();
  bool has_held_back() const { return has_held_back_; }
  /// Takes a step towards less memory in each operator.
  Relief relieve();
  bool is_flushing() const;
  std::vector<OperatorTable> recovered() const;

 private:
  std::vector<const OperatorState*> states_;
  bool has_held_back_ = false;
  bool was_full_ = false;
};

/// In memory and on disk.
std::uint64_t bytes_of_state(const OperatorState& state);

}  // namespace weir
