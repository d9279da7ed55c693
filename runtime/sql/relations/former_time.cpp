#include <weir/sql/former_time.hpp>

#include <algorithm>

#include <weir/sql/optimiser.hpp>

namespace weir::sql {

TimeKind present_or_former_time(const Expression& value, const RelationPtr& relation, const Location& location,
                                std::vector<Notice>& notices) {
  if (!value.is_column()) return value.is_call("PROCTIME") ? TimeKind::Processing : TimeKind::None;
  const Attribute& column = relation->columns()[value.index()];
  if (column.time != TimeKind::None) return column.time;
  if (column.origin == "PROCTIME()") return TimeKind::Processing;
  const auto is_its_source = [&](const Attribute& one) { return one.time == TimeKind::Event && one.origin == column.origin; };
  const auto has_its_source = [&](const RelationPtr& below) { return std::ranges::any_of(below->columns(), is_its_source); };
  if (std::ranges::none_of(inputs_first({relation}), has_its_source)) return TimeKind::None;
  notices.push_back(
      {location,
       column.origin +
           " has passed through an operator that does not wait for the watermark, so rows that were on time before may be late here"});
  return TimeKind::Event;
}

}  // namespace weir::sql
