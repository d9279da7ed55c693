#include <weir/operators/join_buffer.hpp>

namespace weir {

void declare_interval(OperatorContext& context, Duration lower, Duration upper) {
  context.state().setting("interval", "[" + std::to_string(lower.count()) + "ms, " + std::to_string(upper.count()) + "ms]",
                          "the new interval applies to the records still in state; dropped records find no more matches");
}

DoneWith resume_join_side(const std::string& join, const std::vector<DoneWith>& stored, Unmatched unmatched) {
  DoneWith own;
  own.marks_matched = unmatched == Unmatched::Kept;
  if (stored.empty()) return own;
  own.passed = std::ranges::min(stored, {}, &DoneWith::passed).passed;
  if (own.marks_matched && !std::ranges::all_of(stored, &DoneWith::marks_matched)) {
    throw Failure("operator '" + join + "' has become an outer join, and the checkpoint does not record which of its records have had a " +
                  "match; give the operator another name, and drop its state with --drop-state '" + join + "'");
  }
  return own;
}

}  // namespace weir
