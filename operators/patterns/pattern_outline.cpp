#include <weir/operators/pattern_outline.hpp>

#include <algorithm>
#include <array>
#include <utility>

#include <weir/base/result.hpp>
#include <weir/base/text.hpp>

namespace weir::patterns {
namespace {

std::string called(const Step& step) { return step.group.empty() ? "'" + step.name + "'" : "the group of " + called(step.group.front()); }

void require(bool holds, const Step& step, const std::string& otherwise) {
  if (!holds) throw Failure("pattern: " + called(step) + " " + otherwise);
}

bool can_be_empty(const Step& step) {
  return step.is_optional || step.is_negative() || (!step.group.empty() && std::ranges::all_of(step.group, can_be_empty));
}

void require_a_record(const Step& step) {
  require(!step.is_negative(), step, "is negative and takes no records; remove its quantifier");
  require(step.group.empty() || !std::ranges::all_of(step.group, can_be_empty), step,
          "can match zero records, so it cannot have a quantifier; make one of its steps required");
}

void renumber(std::vector<Step>& steps, std::uint32_t by) {
  for (Step& step : steps) {
    if (step.group.empty()) step.condition += by;
    step.until <<= by;
    renumber(step.group, by);
  }
}

/// Stops counting above kMostRepeats.
std::int64_t repeats_of(const std::vector<Step>& steps) {
  std::int64_t sum = 0;
  for (const Step& step : steps) {
    const std::int64_t rounds = std::min(step.most.value_or(step.least), kMostRepeats + 1) + (step.most || step.group.empty() ? 0 : 1);
    sum += rounds * (step.group.empty() ? 1 : repeats_of(step.group));
  }
  return std::min(sum, kMostRepeats + 1);
}

template <class Visit>
void visit_steps(const std::vector<Step>& steps, const Visit& visit) {
  for (const Step& step : steps) {
    visit(step);
    visit_steps(step.group, visit);
  }
}

std::string text_of(const std::vector<Step>& steps) {
  constexpr std::array kLinks{"next", "followed_by", "followed_by_any", "not_next", "not_followed_by"};
  std::string text;
  for (const Step& step : steps) {
    if (!text.empty()) text += std::string(" ") + kLinks.at(static_cast<std::size_t>(step.link)) + " ";
    text += step.group.empty() ? called(step) : "(" + text_of(step.group) + ")";
    if (step.is_loop) text += "{" + std::to_string(step.least) + "," + (step.most ? std::to_string(*step.most) : "") + "}";
    if (step.inner_gap != kNoLimit) text += " each within " + to_text(step.inner_gap);
    if (step.inner_link != Contiguity::FollowedBy) text += step.inner_link == Contiguity::Next ? " consecutive" : " allow_combinations";
    if (step.is_optional) text += " optional";
    if (step.greed != Greed::Never) text += " greedy";
    if (step.until != 0) text += " until";
    if (step.gap != kNoLimit) text += " within_previous " + to_text(step.gap);
  }
  return text;
}

}  // namespace

void Outline::add_name(const std::string& name) {
  if (!name.empty() && std::ranges::find(names_, name) != names_.end()) {
    throw Failure("pattern: two steps are called '" + name + "'; give each a name of its own");
  }
  if (names_.size() == kMostConditions) {
    throw Failure("pattern: it has more than " + std::to_string(kMostConditions) +
                  " steps and until() conditions; use times() for steps that repeat");
  }
  names_.push_back(name);
}

void Outline::append(Step step) {
  require(!step.is_negative() || !steps_.back().is_optional, step,
          "is negative and follows an optional step; use two patterns, one with that step and one without");
  steps_.push_back(std::move(step));
}

void Outline::add(Contiguity link, const std::string& name) {
  if (name.empty()) throw Failure("pattern: a step has no name; name it, as in followed_by(\"large\")");
  append({.name = name, .condition = static_cast<std::uint32_t>(names_.size()), .link = link});
  add_name(name);
}

void Outline::add(Contiguity link, const Outline& group) {
  Step step{.group = group.steps_, .link = link};
  require(group.skip_.how == Skip::None, step, "has a skip strategy; set it on the whole pattern instead");
  const auto first = static_cast<std::uint32_t>(names_.size());
  for (const std::string& name : group.names_) add_name(name);
  renumber(step.group, first);
  within_ = std::min(within_, group.within_);
  append(std::move(step));
}

void Outline::repeat(std::int64_t least, std::optional<std::int64_t> most, Duration gap) {
  Step& step = steps_.back();
  require_a_record(step);
  require(!step.is_loop, step, "has two quantifiers; keep one, or put the step in a group and repeat that");
  require(least >= 0 && (!most || *most >= std::max<std::int64_t>(least, 1)), step,
          "has an invalid number of repetitions; use times(from, to) with 0 <= from <= to and 1 <= to");
  require(gap > Duration(0), step, "has a time limit that is not positive");
  if (least == 0 && !step.is_optional) make_optional();
  step.is_loop = true;
  step.least = std::max<std::int64_t>(least, 1);
  step.most = most;
  step.inner_gap = gap;
}

void Outline::make_optional() {
  Step& step = steps_.back();
  require_a_record(step);
  require(!step.is_optional, step, "is already optional; remove one optional()");
  require(steps_.size() == 1 || steps_[steps_.size() - 2].greed == Greed::Never, step,
          "may be absent and follows a greedy step; remove optional() or greedy(), or require it at least once");
  step.is_optional = true;
}

void Outline::make_greedy() {
  Step& step = steps_.back();
  require(step.group.empty(), step, "cannot be greedy; call greedy() on a loop within it");
  require(step.is_loop, step, "is not a loop, so it cannot be greedy; call one_or_more() or times() first");
  require(step.inner_link != Contiguity::FollowedByAny, step, "cannot both be greedy and allow combinations; remove one of the two");
  step.greed = Greed::WhileItTakes;
}

void Outline::link_rounds(Contiguity link) {
  Step& step = steps_.back();
  require(step.is_loop, step, "is not a loop; call one_or_more() or times() before consecutive() or allow_combinations()");
  require(step.inner_link == Contiguity::FollowedBy, step, "takes one of consecutive() and allow_combinations(), once; remove the other");
  require(link == Contiguity::Next || step.greed == Greed::Never, step,
          "cannot both be greedy and allow combinations; remove one of the two");
  step.inner_link = link;
}

void Outline::add_until() {
  Step& step = steps_.back();
  require(!step.most, step, "is not an unbounded loop; call one_or_more() or times_or_more() before until()");
  require(step.until == 0, step, "has two until() conditions; combine them with ||");
  add_name("");
  step.until = Conditions{1} << (names_.size() - 1);
}

void Outline::limit_whole(Duration within) {
  if (within <= Duration(0)) throw Failure("pattern: the time limit of within() must be positive");
  within_ = std::min(within_, within);
}

void Outline::limit_gap(Duration gap) {
  require(gap > Duration(0), steps_.back(), "has a time limit that is not positive");
  steps_.back().gap = std::min(steps_.back().gap, gap);
}

void Outline::set_skip(SkipRule rule) {
  if (skip_.how != Skip::None) throw Failure("pattern: it has two skip strategies; keep one");
  skip_ = std::move(rule);
}

std::uint32_t Outline::last_condition() const {
  require(steps_.back().group.empty(), steps_.back(), "takes no condition; call where() on its steps");
  return steps_.back().condition;
}

void Outline::check() const {
  if (repeats_of(steps_) > kMostRepeats) {
    throw Failure("pattern: the numbers in its quantifiers add up to more than " + std::to_string(kMostRepeats) +
                  "; use one_or_more() and count in a condition");
  }
  const Step* last = &steps_.back();
  while (!last->group.empty()) last = &last->group.back();
  require(last->link != Contiguity::NotFollowedBy || within_ != kNoLimit || last->gap != kNoLimit, *last,
          "is a not_followed_by at the end, so a match would wait forever; add within()");
  bool has_skip_step = false;
  visit_steps(steps_, [&](const Step& step) {
    has_skip_step = has_skip_step || (step.name == skip_.step && step.group.empty() && !step.is_negative());
    require(step.gap == kNoLimit || !step.is_negative() || (&step == last && step.link == Contiguity::NotFollowedBy), step,
            "is negative, and takes within_previous() only as a not_followed_by at the end; set it on the next step instead");
    require(step.gap == kNoLimit || step.gap <= within_, step, "has a within_previous() above the pattern's within(); shorten it");
  });
  if (!has_skip_step && (skip_.how == Skip::ToFirst || skip_.how == Skip::ToLast)) {
    throw Failure("pattern: there is no non-negative step named '" + skip_.step + "'; skip to one of " + text_of(steps_));
  }
}

std::string Outline::text() const {
  constexpr std::array kSkips{"", " skip_to_next", " skip_past_last", " skip_to_first ", " skip_to_last "};
  return text_of(steps_) + (within_ == kNoLimit ? "" : " within " + to_text(within_)) + kSkips.at(static_cast<std::size_t>(skip_.how)) +
         skip_.step;
}

}  // namespace weir::patterns
