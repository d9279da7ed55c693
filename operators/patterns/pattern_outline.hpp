// The structure of a Pattern<T>, without its conditions. Each call changes the last step, and throws Failure if that is invalid. A value.
#pragma once

#include <weir/operators/pattern_steps.hpp>

namespace weir::patterns {

/// The limit on the steps of a pattern, each counted as often as times() repeats it.
inline constexpr std::int64_t kMostRepeats = 10'000;

enum class Skip : std::uint8_t { None, ToNext, PastLast, ToFirst, ToLast };
/// What skip_to_first and skip_to_last do when a match has no record of their step, or begins with the record to skip to.
enum class OnMiss : std::uint8_t { SkipNothing, Fail };

struct SkipRule {
  Skip how = Skip::None;
  std::string step = {};
  OnMiss on_miss = OnMiss::SkipNothing;
};

class Outline {
 public:
  void add(Contiguity link, const std::string& name);
  /// Appends a group. Its conditions are numbered after the existing ones.
  void add(Contiguity link, const Outline& group);
  void repeat(std::int64_t least, std::optional<std::int64_t> most, Duration gap);
  void make_optional();
  void make_greedy();
  void link_rounds(Contiguity link);
  /// Adds a condition.
  void add_until();
  void limit_whole(Duration within);
  void limit_gap(Duration gap);
  void set_skip(SkipRule rule);
  /// The number of the last step's condition.
  std::uint32_t last_condition() const;
  /// Throws Failure for errors that can be detected only in a complete pattern.
  void check() const;

  const std::vector<Step>& steps() const { return steps_; }
  /// The step name of each condition. It is empty for an `until` condition.
  const std::vector<std::string>& names() const { return names_; }
  Duration within() const { return within_; }
  const SkipRule& skip() const { return skip_; }
  /// Patterns with the same text can restore each other's partial matches.
  std::string text() const;

 private:
  void add_name(const std::string& name);
  void append(Step step);

  std::vector<Step> steps_;
  std::vector<std::string> names_;
  Duration within_ = kNoLimit;
  SkipRule skip_;
};

}  // namespace weir::patterns
