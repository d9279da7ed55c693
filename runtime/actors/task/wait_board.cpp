#include <weir/actors/wait_board.hpp>

namespace weir {

void WaitBoard::note(std::int64_t now_ns, TaskWait wait, double capacity_in_use) {
  if (wait == wait_ && capacity_in_use == capacity_in_use_) return;  // only this thread writes the two
  const std::lock_guard lock(mutex_);
  count_until(now_ns);
  wait_ = wait;
  capacity_in_use_ = capacity_in_use;
}

WaitTimes WaitBoard::look(std::int64_t now_ns) {
  const std::lock_guard lock(mutex_);
  count_until(now_ns);
  return times_;
}

void WaitBoard::count_until(std::int64_t now_ns) {
  if (now_ns <= counted_ns_) return;  // another thread read the clock later and came first
  const auto passed = static_cast<std::uint64_t>(now_ns - counted_ns_);
  counted_ns_ = now_ns;
  times_.capacity_used_ns += static_cast<std::uint64_t>(capacity_in_use_ * static_cast<double>(passed));
  switch (wait_) {
    case TaskWait::Credit: times_.held_back_ns += passed; break;
    case TaskWait::Input: times_.idle_ns += passed; break;
    case TaskWait::Operator: times_.refusing_ns += passed; break;
    case TaskWait::Nothing: break;
  }
}

}  // namespace weir
