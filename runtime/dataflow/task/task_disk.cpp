#include <weir/dataflow/task_disk.hpp>

#include <algorithm>

#include <weir/base/operator_warning.hpp>
#include <weir/state/large_tables.hpp>

namespace weir {

void TaskDisk::add(const OperatorState& state) {
  if (state.large_tables() != nullptr) states_.push_back(&state);
}

bool TaskDisk::holds_back() {
  for (const OperatorState* state : states_) {
    const std::string full = state->large_tables()->why_full();
    if (full.empty()) continue;
    if (!std::exchange(was_full_, true)) warn(state->scope().operator_name, full);
    return has_held_back_ = true;
  }
  was_full_ = false;
  return has_held_back_ = std::ranges::any_of(states_, [](const OperatorState* state) { return state->large_tables()->is_stalled(); });
}

Relief TaskDisk::relieve() {
  Relief most = Relief::None;
  for (const OperatorState* state : states_) most = std::max(most, state->large_tables()->relieve());
  return most;
}

bool TaskDisk::is_flushing() const {
  return std::ranges::any_of(states_, [](const OperatorState* state) { return state->large_tables()->is_flushing(); });
}

std::vector<OperatorTable> TaskDisk::recovered() const {
  std::vector<OperatorTable> tables;
  for (const OperatorState* state : states_) {
    for (const std::string& table : state->large_tables()->recovered()) tables.emplace_back(state->scope().operator_name, table);
  }
  return tables;
}

std::uint64_t bytes_of_state(const OperatorState& state) {
  return state.memory_bytes() + (state.large_tables() == nullptr ? 0 : state.large_tables()->disk_bytes());
}

}  // namespace weir
