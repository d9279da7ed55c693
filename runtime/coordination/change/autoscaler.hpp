// Says how many tasks a job's operators need, by the rule of DS2 (Kalavri et al., Three steps is all you need, OSDI 2018): a task's true
// rate is what it does in the time in which it is busy, and an operator needs the rate that reaches it over that true rate, for all
// operators at once. While a task is never at rest, sources are held back and what they would bring is not known: twice as much is assumed.
//
// It does not flap: it aims at 70 % busy, grows above 85 % and shrinks below 40 %; it grows after two windows of five seconds that agree and
// shrinks after twelve; and when more tasks brought no more records it adds no more until the job has been at ease again. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include <weir/coordination/key_balance.hpp>

namespace weir {

/// What a task has done since its attempt began.
struct TaskWork {
  std::uint64_t ran_ns = 0;
  std::uint64_t busy_ns = 0;
  std::uint64_t records = 0;  // that it took in or read
};

class Autoscaler {
 public:
  static constexpr Duration kWindow{5000};

  struct Look {
    const JobShape& shape;
    const JobPlan& plan;
    std::vector<TaskWork> tasks;  // all
    KeyLoads loads = {};
    std::uint32_t most = 1;  // tasks that an operator can have
  };

  /// An attempt begins, and its tasks count from nothing.
  void restart();
  /// To be called once in a window. The change to make now, if there is one.
  std::optional<ProposedChange> observe(const Look& look);
  /// The change is made.
  void acted();
  /// What the last window called for, and why.
  const std::string& advice() const { return advice_; }

 private:
  enum class Want : std::uint8_t { Nothing, More, Fewer, Spread };

  struct Load {
    double busy = 0;     // tasks' worth
    double hottest = 0;  // the part of its time that the busiest task works
    double rate = 0;     // records a second
  };

  std::vector<Load> loads_since(const std::vector<TaskWork>& before, const Look& look) const;
  std::pair<Want, ProposedChange> decide(const Look& look, const std::vector<Load>& loads);
  static ProposedChange rescale(const Look& look, const std::vector<Load>& loads, Want want, double demand);

  std::vector<TaskWork> before_;
  Want wanted_ = Want::Nothing;
  std::uint32_t windows_ = 0;  // in a row that wanted it
  double rate_ = 0;            // of all sources, in the last window
  double grew_at_ = 0;         // the same before tasks were last added; 0: the job was at ease since
  std::string advice_;
};

}  // namespace weir
