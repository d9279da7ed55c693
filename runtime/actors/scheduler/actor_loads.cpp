#include <weir/actors/actor_loads.hpp>

#include <algorithm>
#include <utility>

namespace weir {

void ActorLoads::Load::count(Time now) {
  if (turns > 0) busy += now - counted;
  counted = now;
}

void ActorLoads::begin_turn(const void* actor, Time now) {
  end_period_if_due(now);
  Load& load = loads_[actor];
  load.count(now);
  ++load.turns;
}

void ActorLoads::end_turn(const void* actor, Time now) {
  Load& load = loads_[actor];
  load.count(now);
  --load.turns;
  end_period_if_due(now);
}

void ActorLoads::end_period_if_due(Time now) {
  if (now - began_ < kPeriod) return;
  Time::duration all{};
  Time::duration most{};
  for (auto& [actor, load] : loads_) {
    load.count(now);
    all += load.busy;
    most = std::max(most, std::exchange(load.busy, {}));
  }
  const Time::duration period = now - began_;
  const Time::duration others = all - most;
  const bool is_saturated = 10 * all > 9 * period;
  has_dominant_actor_ = 2 * most > period && (is_saturated ? 4 * others < most : 3 * others < 2 * most);
  std::erase_if(loads_, [](const auto& entry) { return entry.second.turns == 0; });
  began_ = now;
}

}  // namespace weir
