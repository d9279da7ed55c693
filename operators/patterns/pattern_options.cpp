#include <weir/operators/pattern_options.hpp>

namespace weir::patterns {

void declare_pattern(OperatorContext& context, const Outline& outline, TimeDomain time) {
  const std::string now = outline.text() + (time == TimeDomain::Event ? "" : " by processing time");
  if (const auto before = context.state().label("pattern", now)) {
    throw Failure("operator '" + context.name() + "': the checkpoint holds partial matches of the pattern " + *before + ", and now it is " +
                  now + "; give the operator another name or start without the checkpoint");
  }
}

void fail_too_many(const std::string& operator_name, const std::string& key, std::size_t most) {
  throw PermanentFailure("pattern '" + operator_name + "' has more than " + std::to_string(most) + " partial matches for the key " + key +
                         "; limit it by within() or until(), let fewer records begin it, or raise most_partial_matches");
}

}  // namespace weir::patterns
