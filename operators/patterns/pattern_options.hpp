// What find_pattern may be told, and the words of its operator that need no record type.
#pragma once

#include <functional>
#include <string>

#include <weir/operators/pattern_outline.hpp>
#include <weir/operators/step_options.hpp>
#include <weir/operators/timer_service.hpp>

namespace weir {

template <class T>
struct PatternOptions {
  TimeDomain time = TimeDomain::Event;
  /// Of one key. Each costs time at each of the key's records, so a key with more fails the job.
  std::size_t most_partial_matches = 10'000;
  /// Orders a key's records of one event time. Without it they keep the order in which they came.
  std::function<bool(const T&, const T&)> comes_before = {};
  StepOptions step = {};
};

namespace patterns {

/// Throws Failure when the state holds the runs of another pattern.
void declare_pattern(OperatorContext& context, const Outline& outline, TimeDomain time);
[[noreturn]] void fail_too_many(const std::string& operator_name, const std::string& key, std::size_t most);
void warn_of_held_matches(const std::string& operator_name, std::size_t matches);

}  // namespace patterns
}  // namespace weir
