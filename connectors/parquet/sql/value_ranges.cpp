#include <weir/parquet_tables/value_ranges.hpp>

#include <algorithm>
#include <cmath>

#include <weir/rows/evaluator.hpp>

namespace weir::rows {
namespace {

bool is_cast(const Expression& value) {
  return value.is_call("CAST") || value.is_call("TRY_CAST") || value.is_call("RESCALE") || value.is_call("COMPARED_CAST");
}

bool is_day_or_timestamp(const DataType& type) { return type.id == TypeId::Date || type.is_timestamp(); }

/// Returns true if the cast of a value between two others lies between their casts, provided that both exist.
bool keeps_order(const Expression& cast, const PlainValues::Bounds& bounds) {
  const DataType& from = cast.argument(0).type();
  const DataType& to = cast.type();
  if (from.is_integer() && to.is_integer()) return from.id <= to.id;
  if (from.is_exact()) return to.id == TypeId::Decimal || to.is_real();
  if (from.id == TypeId::Float) return to.id == TypeId::Double;
  if (from.is_text()) return to.id == TypeId::VarChar && to.precision >= from.precision;
  if (!is_day_or_timestamp(from) || !is_day_or_timestamp(to)) return false;
  constexpr Int128 kSafeMillis = 1'000'000'000'000'000;  // 30,000 years, far from any overflow
  const Int128 safe = from.storage() == Storage::Int128 ? kSafeMillis * ParquetField::kMillis : kSafeMillis;
  const bool changes_clock = (from.id == TypeId::TimestampLtz) != (to.id == TypeId::TimestampLtz) && !cast.session().zone.is_utc();
  return !changes_clock && bounds.min.integer() > -safe && bounds.max.integer() < safe;
}

ValueRange value_range(const Expression& value, const ColumnRanges& ranges) {
  if (value.is_column()) return ranges(value.index());
  if (value.is_null()) return {.may_have_values = false};
  if (value.is_constant()) {
    if (value.type().is_nested() || (value.type().is_real() && std::isnan(value.value().real()))) return {};
    return {PlainValues::Bounds{value.value(), value.value()}, false, true};
  }
  if (!is_cast(value)) return {};
  ValueRange range = value_range(value.argument(0), ranges);
  if (!range.may_have_values) return range;
  if (!range.bounds || !keeps_order(value, *range.bounds)) return {};
  if (!value.type().is_integer() && !value.type().is_text()) range.may_contain = {};  // the cast changes the representation
  try {
    for (Datum* bound : {&range.bounds->min, &range.bounds->max}) {
      *bound = value_of(value.with_arguments({Expression::constant(*bound, value.argument(0).type())}));
      if (bound->is_null()) return {};
    }
  } catch (const PermanentFailure&) {
    return {};  // the bound overflows
  }
  return range;
}

bool excludes(const ValueRange& range, const ValueRange& value) {
  return range.may_contain && value.bounds && value.bounds->min == value.bounds->max && !range.may_contain(value.bounds->min);
}

/// A comparison with NaN is FALSE, except for <>.
bool may_compare(std::string_view comparison, const ValueRange& a, const ValueRange& b) {
  if (!a.may_have_values || !b.may_have_values) return false;
  if (comparison == "=" && (excludes(a, b) || excludes(b, a))) return false;
  if (!a.bounds || !b.bounds) return true;
  const int lowest = compare(a.bounds->min, b.bounds->max);
  const int highest = compare(a.bounds->max, b.bounds->min);
  if (comparison == "<") return lowest < 0;
  if (comparison == "<=") return lowest <= 0;
  if (comparison == ">") return highest > 0;
  if (comparison == ">=") return highest >= 0;
  return comparison == "=" ? lowest <= 0 && highest >= 0 : lowest != 0 || highest != 0;
}

bool may_be_false(const Expression& condition, const ColumnRanges& ranges) {
  const bool tests_null = condition.is_call("IS NULL");
  const ValueRange range = value_range(tests_null ? condition.argument(0) : condition, ranges);
  return range.may_have_values && (tests_null || !range.bounds || range.bounds->min.integer() == 0);
}

}  // namespace

bool may_have_keys(const ValueRange& range, const KeySet& keys) {
  const std::optional<IntegerRange>& bounds = keys.range();
  if (!range.may_have_values) return false;
  return !range.bounds || !bounds || (range.bounds->min.integer() <= bounds->max && range.bounds->max.integer() >= bounds->min);
}

bool may_be_true(const Expression& condition, const ColumnRanges& ranges) {
  if (!condition.is_call()) {
    const ValueRange range = value_range(condition, ranges);
    return range.may_have_values && (!range.bounds || range.bounds->max.integer() != 0);
  }
  const std::string_view name = condition.name();
  const Expressions& arguments = condition.arguments();
  const auto is_possible = [&](const Expression& part) { return may_be_true(part, ranges); };
  if (name == "AND") return std::ranges::all_of(arguments, is_possible);
  if (name == "OR" || name == "IS TRUE") return std::ranges::any_of(arguments, is_possible);
  if (name == "NOT" || name == "IS FALSE") return may_be_false(arguments[0], ranges);
  if (name == "IS NULL") return value_range(arguments[0], ranges).may_have_nulls;
  if (name == "<>" && arguments[0].type().is_real()) return true;
  if (name != "IN" && name != "=" && name != "<>" && name != "<" && name != "<=" && name != ">" && name != ">=") return true;
  const ValueRange left = value_range(arguments[0], ranges);
  return std::any_of(arguments.begin() + 1, arguments.end(),
                     [&](const Expression& right) { return may_compare(name == "IN" ? "=" : name, left, value_range(right, ranges)); });
}

}  // namespace weir::rows
