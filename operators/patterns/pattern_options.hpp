// The options of find_pattern, and the checks and messages of its operator that do not depend on the record type.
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
  /// The limit per key. Every partial match costs time for each record of its key, so exceeding the limit fails the job.
  std::size_t most_partial_matches = 10'000;
  /// Orders the records of a key that have the same event time. By default they keep their arrival order.
  std::function<bool(const T&, const T&)> comes_before = {};
  StepOptions step = {};
};

namespace patterns {

/// Throws Failure if the state holds partial matches of a different pattern.
void declare_pattern(OperatorContext& context, const Outline& outline, TimeDomain time);
[[noreturn]] void fail_too_many(const std::string& operator_name, const std::string& key, std::size_t most);
void warn_of_held_matches(const std::string& operator_name, std::size_t matches);

}  // namespace patterns
}  // namespace weir
