#include <weir/operators/pattern_places.hpp>

#include <algorithm>

namespace weir::patterns {
namespace {

/// The properties that a step inherits from its neighbours and its enclosing groups.
struct Surroundings {
  Contiguity link = Contiguity::Next;
  Duration gap = kNoLimit;
  Conditions until = 0;
  Conditions not_after = 0;  // the condition of a not_followed_by directly after the step
};

State add_steps(std::vector<Place>& places, std::span<const Step> steps, const Surroundings& outer, State next);

/// Returns the place for iteration `count` of a step, counting from 0.
Place round_of(const Step& step, const Surroundings& around, std::int64_t count) {
  const bool first = count == 0;
  const bool is_spare = step.group.empty() && step.most && count >= step.least;  // as in Flink, no not_followed_by reaches into these
  return {.kind = step.group.empty() ? Place::Kind::Take : Place::Kind::Group,
          .condition = Conditions{1} << step.condition,
          .link = first ? around.link : step.inner_link,
          .gap = std::min(step.gap, first ? around.gap : step.inner_gap),
          .is_first_round = first,
          .is_greedy = step.greed == Greed::WhileItTakes,
          .refused = step.until,
          .until = around.until | (first ? 0 : step.until),
          .forbidden = first || is_spare ? 0 : around.not_after};
}

State add_step(std::vector<Place>& places, const Step& step, const Surroundings& around, State next) {
  const auto upcoming = [&] { return static_cast<State>(places.size()); };
  const Conditions condition = Conditions{1} << step.condition;
  if (step.is_negative()) {
    places.push_back({.kind = Place::Kind::Not, .condition = condition, .link = step.link, .gap = step.gap, .leaves = next});
    return upcoming() - 1;
  }
  if (step.greed == Greed::Always) places[next].barred = condition;

  const auto add_round = [&](std::int64_t count, State then) {
    const State number = upcoming();
    Place round = round_of(step, around, count);
    if (count >= step.least || (count == 0 && step.is_optional)) round.leaves = next;
    places.push_back(round);
    const Surroundings inside{round.link, round.gap, around.until | step.until, around.not_after};
    const State enters = add_steps(places, step.group, inside, then);
    places[number].enters = enters;
    return number;
  };
  State state = step.most ? next : add_round(step.least, upcoming());
  for (std::int64_t count = step.most.value_or(step.least); count-- > 0;) state = add_round(count, state);
  return state;
}

State add_steps(std::vector<Place>& places, std::span<const Step> steps, const Surroundings& outer, State next) {
  Conditions not_after = outer.not_after;
  for (std::size_t i = steps.size(); i-- > 0;) {
    const Step& step = steps[i];
    next = add_step(places, step, {i == 0 ? outer.link : step.link, i == 0 ? outer.gap : kNoLimit, outer.until, not_after}, next);
    not_after = step.link == Contiguity::NotFollowedBy ? Conditions{1} << step.condition : 0;
  }
  return next;
}

}  // namespace

Places unroll(std::span<const Step> steps) {
  Places places{.all = std::vector<Place>(1)};
  places.start = add_steps(places.all, steps, {}, kComplete);
  return places;
}

}  // namespace weir::patterns
