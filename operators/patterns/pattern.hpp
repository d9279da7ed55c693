// Describes a sequence of records to find, as in Flink's CEP. Pass it to find_pattern(); see the manual's page on patterns.
//
//   Pattern<Login>::begin("failed").where(failed).times(3).followed_by("in").where(succeeded).within(1min)
//
// A value: each call returns an extended pattern, and throws Failure if it is invalid. Conditions and quantifiers apply to the last step.
#pragma once

#include <concepts>
#include <functional>
#include <utility>

#include <weir/operators/match.hpp>
#include <weir/operators/pattern_outline.hpp>

namespace weir {

using patterns::OnMiss;

template <class T>
class [[nodiscard]] Pattern {
 public:
  struct Condition {
    std::function<bool(const T&, const Match<T>&)> holds = {};  // empty: any record matches
    bool looks_back = false;
  };

  /// A step's name, or a group of steps.
  template <class Part>
  static Pattern begin(const Part& part) {
    return Pattern().then(Link::Next, part);
  }
  /// Strict contiguity: matches the record that immediately follows.
  template <class Part>
  Pattern next(const Part& part) const {
    return then(Link::Next, part);
  }
  /// Relaxed contiguity: matches the first later record that satisfies the condition.
  template <class Part>
  Pattern followed_by(const Part& part) const {
    return then(Link::FollowedBy, part);
  }
  /// Non-deterministic relaxed contiguity: each later record that satisfies the condition continues a separate match.
  template <class Part>
  Pattern followed_by_any(const Part& part) const {
    return then(Link::FollowedByAny, part);
  }
  Pattern not_next(const std::string& name) const { return then(Link::NotNext, name); }
  Pattern not_followed_by(const std::string& name) const { return then(Link::NotFollowedBy, name); }

  /// A condition is a function of the record, or of the record and the Match<T> so far. Several must all hold.
  template <class F>
  Pattern where(F condition) const {
    return joined(Join::And, condition_of(std::move(condition)));
  }
  template <class F>
  Pattern or_where(F condition) const {
    return joined(Join::Or, condition_of(std::move(condition)));
  }
  /// Ends the loop at the first record that satisfies the condition.
  template <class F>
  Pattern until(F condition) const {
    Pattern longer = with(&Outline::add_until);
    longer.conditions_.push_back(condition_of(std::move(condition)));
    return longer;
  }

  /// `gap` limits the time between two iterations of the loop.
  Pattern times(std::int64_t count, Duration gap = patterns::kNoLimit) const { return times(count, count, gap); }
  Pattern times(std::int64_t from, std::int64_t to, Duration gap = patterns::kNoLimit) const {
    return with(&Outline::repeat, from, to, gap);
  }
  Pattern times_or_more(std::int64_t count, Duration gap = patterns::kNoLimit) const {
    return with(&Outline::repeat, count, std::nullopt, gap);
  }
  Pattern one_or_more(Duration gap = patterns::kNoLimit) const { return times_or_more(1, gap); }
  Pattern optional() const { return with(&Outline::make_optional); }
  Pattern greedy() const { return with(&Outline::make_greedy); }
  Pattern consecutive() const { return with(&Outline::link_rounds, Link::Next); }
  Pattern allow_combinations() const { return with(&Outline::link_rounds, Link::FollowedByAny); }

  /// The whole match must span less than `limit`.
  Pattern within(Duration limit) const { return with(&Outline::limit_whole, limit); }
  /// Each record of the step must follow the previous record of the match by less than `limit`.
  Pattern within_previous(Duration limit) const { return with(&Outline::limit_gap, limit); }

  /// After-match skip strategies. A match discards the other matches that began at or before its first record, at or before its last
  /// record, or before the first or last record of a step, respectively.
  Pattern skip_to_next() const { return skipping({Skip::ToNext}); }
  Pattern skip_past_last() const { return skipping({Skip::PastLast}); }
  Pattern skip_to_first(const std::string& step, OnMiss miss = OnMiss::SkipNothing) const { return skipping({Skip::ToFirst, step, miss}); }
  Pattern skip_to_last(const std::string& step, OnMiss miss = OnMiss::SkipNothing) const { return skipping({Skip::ToLast, step, miss}); }

  // For the operator.
  const patterns::Outline& outline() const { return outline_; }
  const std::vector<Condition>& conditions() const { return conditions_; }

 private:
  using Link = patterns::Contiguity;
  using Outline = patterns::Outline;
  using Skip = patterns::Skip;
  enum class Join : std::uint8_t { And, Or };

  Pattern() = default;

  template <class Change, class... Arguments>
  Pattern with(Change change, const Arguments&... arguments) const {
    Pattern longer = *this;
    (longer.outline_.*change)(arguments...);
    return longer;
  }
  Pattern skipping(const patterns::SkipRule& rule) const { return with(&Outline::set_skip, rule); }

  Pattern then(Link link, const std::string& name) const {
    Pattern longer = *this;
    longer.outline_.add(link, name);
    longer.conditions_.emplace_back();
    return longer;
  }
  Pattern then(Link link, const Pattern& group) const {
    Pattern longer = *this;
    longer.outline_.add(link, group.outline_);
    longer.conditions_.insert(longer.conditions_.end(), group.conditions_.begin(), group.conditions_.end());
    return longer;
  }

  template <class F>
  static Condition condition_of(F function) {
    if constexpr (std::predicate<F&, const T&>) {
      return {[function](const T& record, const Match<T>&) mutable -> bool { return std::invoke(function, record); }, false};
    } else if constexpr (std::predicate<F&, const T&, const Match<T>&>) {
      return {std::move(function), true};
    } else {
      static_assert(!sizeof(F),
                    "pattern: a condition takes (const Record&) or (const Record&, const weir::Match<Record>&), and returns bool");
      return {};
    }
  }

  Pattern joined(Join join, Condition added) const {
    Pattern longer = *this;
    Condition& condition = longer.conditions_[outline_.last_condition()];
    if (condition.holds) {
      added.holds = [join, first = condition.holds, second = added.holds](const T& record, const Match<T>& match) {
        return join == Join::And ? first(record, match) && second(record, match) : first(record, match) || second(record, match);
      };
    }
    condition = {std::move(added.holds), condition.looks_back || added.looks_back};
    return longer;
  }

  Outline outline_;
  std::vector<Condition> conditions_;
};

}  // namespace weir
