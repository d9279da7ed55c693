// Bounds the duration of a task's step, because barriers, credit and the other tasks of the thread wait for it. Reading a clock for each
// record would cost more than most user functions. Instead, each operator of a chain has an allowance of records per step, which is derived
// from the duration of earlier steps. Records beyond the allowance wait for the next step.
//
// An allowance starts small and grows eightfold with each fast step, so it no longer limits a fast operator after four steps. It grows only
// when it is used, so a slow operator after a window still starts small when the window first fires.
//
// An allowance does not shrink below the size that amortizes the fixed cost of a call (call_cost.hpp), since that would not shorten the step.
//
// The head operator has a second allowance for firing timers and windows: how often it may ask whether it can emit more, which it does
// between two timers or two groups of a window's keys. A value.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include <weir/dataflow/call_cost.hpp>
#include <weir/dataflow/credit.hpp>

namespace weir {

class Pace {
 public:
  Pace() = default;
  /// `limited` says for each operator of the chain whether its input batches may be split. Those of the head always may.
  Pace(const std::vector<bool>& limited, const CreditOptions& options);

  /// How many more records the operator may get in this step.
  std::size_t left(std::uint32_t node) const { return nodes_[node].most - std::min(nodes_[node].got, nodes_[node].most); }
  void took(std::uint32_t node, std::size_t records) {
    nodes_[node].got += records;
    used_ = true;
  }
  /// Records that an operator after the head was offered more than its allowance.
  void cut(std::uint32_t node) { first_cut_ = first_cut_ == 0 ? node : std::min(first_cut_, node); }
  /// Whether the head may fire some more in this step.
  bool may_fire();

  /// Whether steps take long enough to be worth timing the sinks in them.
  bool times_sinks() const { return times_sinks_; }
  void wrote(std::int64_t spent_ns) { writing_ns_ += spent_ns; }

  /// Whether this step has used an allowance.
  bool used() const { return used_; }
  void end_step(std::int64_t spent_ns);

  TurnSize turn_size() const { return {std::max(least_, nodes_.front().cost.least_records()), nodes_.front().most}; }

  /// A source has read so many records, and the chain has processed them. Returns the least that the next poll should ask for.
  std::size_t polled(std::size_t records, std::int64_t spent_ns);
  /// The chain could not take all that a poll has read, so the next poll asks for no more than `records`.
  void limit_poll(std::size_t records) { poll_cost_.limit(records); }

 private:
  struct Allowance {
    std::size_t most = SIZE_MAX;  // SIZE_MAX means unlimited, and is never adapted
    std::size_t got = 0;
    CallCost cost;
  };

  void adapt(Allowance& allowance, std::int64_t spent_ns) const;
  static void halve(Allowance& allowance);

  std::vector<Allowance> nodes_;
  Allowance firing_;
  CallCost poll_cost_;
  std::int64_t turn_ns_ = 0;
  std::size_t smallest_write_ = 1;  // records
  std::size_t least_ = 1;           // records
  std::uint32_t first_cut_ = 0;     // in this step; 0: none
  std::int64_t writing_ns_ = 0;     // of this step
  bool times_sinks_ = true;
  bool used_ = false;
};

}  // namespace weir
