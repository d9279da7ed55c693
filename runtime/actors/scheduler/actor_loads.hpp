// Measures how the scheduler's time is shared among actors, period by period, to tell whether a second thread has enough to do. A value.
#pragma once

#include <chrono>
#include <unordered_map>

namespace weir {

class ActorLoads {
 public:
  using Time = std::chrono::steady_clock::time_point;
  /// Long enough for many turns of a busy task, and short beside a change of load.
  static constexpr std::chrono::milliseconds kPeriod{20};

  void begin_turn(const void* actor, Time now);
  void end_turn(const void* actor, Time now);

  /// True if one actor ran for most of the last period, and all others together ran for less than two thirds of its time. If the
  /// actors saturate a thread, a second one would raise the throughput by the others' share, so they must have run for less than a quarter.
  bool has_dominant_actor() const { return has_dominant_actor_; }

 private:
  struct Load {
    Time::duration busy{};  // in this period, up to `counted`
    Time counted;
    int turns = 0;  // turns in progress; an actor's next turn may begin before end_turn() of the last

    void count(Time now);
  };

  void end_period_if_due(Time now);

  std::unordered_map<const void*, Load> loads_;
  Time began_;  // the start of the period
  bool has_dominant_actor_ = false;
};

}  // namespace weir
