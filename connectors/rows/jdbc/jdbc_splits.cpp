#include <weir/tables/jdbc_splits.hpp>

#include <algorithm>
#include <limits>

#include <weir/base/text.hpp>
#include <weir/tables/fixed_splits.hpp>
#include <weir/tables/table_reader.hpp>

namespace weir::rows {
namespace {

/// Rows outside the bounds are not read, as in Flink.
std::vector<std::string> range_conditions(const TableOptions& all, const JdbcSplits& splits) {
  using Limits = std::numeric_limits<std::int64_t>;
  const TableOptions options = all.under("scan.partition.");
  if (options.all().empty()) return {"true"};
  for (const char* key : {"column", "num", "lower-bound", "upper-bound"}) options.required(key);
  const std::int64_t lower = *options.integer("lower-bound");
  const Int128 values = Int128{*options.integer("upper-bound", lower, Limits::max())} - lower + 1;
  const Int128 ranges = std::min<Int128>(*options.integer("num"), values);
  const std::string column = splits.quote(options.required("column"));
  const auto bound = [](Int128 number) { return std::to_string(static_cast<std::int64_t>(number)); };
  std::vector<std::string> conditions;
  for (Int128 range = 0, first = lower; range < ranges; ++range) {
    const Int128 next = first + values / ranges + (range < values % ranges ? 1 : 0);
    conditions.push_back(column + " BETWEEN " + bound(first) + " AND " + bound(next - 1));
    first = next;
  }
  return conditions;
}

/// Only whole numbers: the server compares other values by rules of its own.
std::string restricting_conditions(const TableSpec& table, const ReadPlan& plan, const JdbcSplits& splits) {
  std::string conditions;
  for (const Restriction& restriction : plan.restrictions) {
    const TableColumn& column = table.columns[restriction.column.front()];
    if (!column.type.is_integer() || std::ranges::any_of(restriction.values, &Datum::is_null)) continue;
    std::vector<std::string> values{"NULL"};
    for (const Datum& value : restriction.values) values.push_back(std::to_string(static_cast<std::int64_t>(value.integer())));
    conditions.append(" AND ").append(splits.quote(column.name)).append(" IN (" + joined(values, ", ") + ")");
  }
  return conditions;
}

}  // namespace

GraphNode jdbc_scan_node(const TableSpec& table, const ReadPlan& plan, const JdbcSplits& splits) {
  std::vector<std::string> conditions = range_conditions(table.options, splits);
  const std::string restrictions = restricting_conditions(table, plan, splits);
  for (std::string& condition : conditions) condition += restrictions;
  const auto open = [conditions, open = splits.open, rate = plan.rows_per_second](const std::string& split, const SplitPosition& from,
                                                                                  OperatorContext& context) {
    const std::size_t number = std::stoul(split);
    if (number >= conditions.size()) throw PermanentFailure("the checkpoint has read more ranges than 'scan.partition.num' gives now");
    return table_reader(open(conditions[number], from, context), rate, context);
  };
  return fixed_splits_node(
      {.type = plan.type, .names = numbered_splits(conditions.size()), .open = open, .check_input = splits.check_input});
}

}  // namespace weir::rows
