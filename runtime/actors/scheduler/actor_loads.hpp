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

  /// Whether one actor ran for most of the last period, and all others together for less than two thirds of its time.
  bool has_dominant_actor() const { return has_dominant_actor_; }

 private:
  struct Load {
    Time::duration busy{};  // in this period, up to `counted`
    Time counted;
    int turns = 0;  // that are running; an actor's next one may begin before the end of the last is told

    void count(Time now);
  };

  void end_period_if_due(Time now);

  std::unordered_map<const void*, Load> loads_;
  Time began_;  // the period
  bool has_dominant_actor_ = false;
};

}  // namespace weir
