// An unbounded source must stop when LIMIT would discard all its further rows, and must not acknowledge the rows that LIMIT has discarded.
// The operator of a limit therefore reports its progress to the sources in its process.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <memory>
#include <vector>

namespace weir {

/// In ascending order of progress.
enum class LimitState : std::uint8_t {
  Absent,  // the operator runs in another process
  Open,
  Reached,
  Exceeded,  // it has discarded a row, or may have
};

/// Any thread.
class LimitProgress {
 public:
  explicit LimitProgress(std::uint64_t rows) : initial_(rows == 0 ? LimitState::Reached : LimitState::Open), state_(initial_) {}

  void attach() { is_attached_ = true; }
  void report(LimitState state) { state_ = std::max(state, initial_); }
  LimitState state() const {
    const LimitState state = state_;
    return state == LimitState::Open && !is_attached_ ? LimitState::Absent : state;
  }

 private:
  const LimitState initial_;
  std::atomic<LimitState> state_;
  std::atomic<bool> is_attached_{false};
};
using LimitProgressPtr = std::shared_ptr<LimitProgress>;  // owned by the limit's operator, its sources, and their factories

struct SourceDemand {
  /// Every path from the source to a sink leads through a limit of each of these sets. No set is empty.
  std::vector<std::vector<LimitProgressPtr>> limit_sets;
  bool consumes = false;  // reading removes the input from its server

  /// One set suffices to stop the source, and a set has come as far as its last limit.
  LimitState state() const {
    LimitState furthest = LimitState::Absent;
    for (const auto& limits : limit_sets) {
      LimitState least = LimitState::Exceeded;
      for (const LimitProgressPtr& limit : limits) least = std::min(least, limit->state());
      furthest = std::max(furthest, least);
    }
    return furthest;
  }

  /// Forgets the progress of an earlier attempt. A restored limit reports again once all tasks are open.
  void reset() const {
    for (const auto& limits : limit_sets) {
      for (const LimitProgressPtr& limit : limits) limit->report(LimitState::Open);
    }
  }
};

}  // namespace weir
