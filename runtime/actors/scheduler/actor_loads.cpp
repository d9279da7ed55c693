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
  has_dominant_actor_ = 2 * most > now - began_ && 3 * (all - most) < 2 * most;
  std::erase_if(loads_, [](const auto& entry) { return entry.second.turns == 0; });
  began_ = now;
}

}  // namespace weir
