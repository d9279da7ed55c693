#include <weir/operators/pattern_options.hpp>

#include <weir/base/operator_warning.hpp>

namespace weir::patterns {

void declare_pattern(OperatorContext& context, const Outline& outline, TimeDomain time) {
  const std::string now = outline.text() + (time == TimeDomain::Event ? "" : " by processing time");
  if (const auto before = context.state().label("pattern", now)) {
    throw Failure("operator '" + context.name() + "': the checkpoint holds partial matches of the pattern " + *before + ", and now it is " +
                  now + "; give the operator another name and add --drop-state '" + context.name() + "', or start without the checkpoint");
  }
}

void fail_too_many(const std::string& operator_name, const std::string& key, std::size_t most) {
  throw PermanentFailure(
      "pattern '" + operator_name + "' has more than " + std::to_string(most) + " partial matches for the key " + key +
      "; limit it with within() or until(), make its loops greedy() or consecutive(), make its first condition stricter, or raise "
      "most_partial_matches");
}

void warn_of_held_matches(const std::string& operator_name, std::size_t matches) {
  if (matches == 0) return;
  warn(operator_name, "the input has ended, and the skip strategy holds back " + std::to_string(matches) +
                          (matches == 1 ? " complete match" : " complete matches") +
                          " for one that began earlier and may still succeed; within() in event time limits that wait");
}

}  // namespace weir::patterns
