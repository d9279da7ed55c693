// PostgreSQL's functions of times. The kernels take timestamps in nanoseconds.
#include <algorithm>
#include <array>

#include <weir/rows/calendar.hpp>
#include <weir/rows/operator_tables.hpp>
#include <weir/rows/type_rules.hpp>
#include <weir/rows/value_text.hpp>
#include <weir/sql/postgres_functions.hpp>
#include <weir/sql/postgres_overrides.hpp>

namespace weir::sql::of_postgres {
namespace {

constexpr int kMicrosPrecision = 6;
constexpr int kNanosPrecision = 9;

Call& cast_to_nanos(Call& call, std::size_t index, TypeId type) { return call.cast(index, DataType::of(type, kNanosPrecision)); }

Expression bind_extract(Call& call) {
  const DataType type = flink(call).type();
  const std::string unit(call.word(0));
  const TypeId source = call.type(1).id;
  if (call.type(1).is_interval())
    throw CallError(sqlstate::kFeatureNotSupported,
                    "Weir does not support EXTRACT from an interval, whose days PostgreSQL counts separately");
  if (unit == "NANOSECOND") return flink(call);
  if (unit == "EPOCH" || unit.ends_with("SECOND")) {
    const int scale = unit == "MICROSECOND" ? 0 : unit == "MILLISECOND" ? kMillisPrecision : kMicrosPrecision;
    cast_to_nanos(call, 1, source == TimestampLtz ? source : Timestamp);
    return call.returns(DataType::of(TypeId::Decimal, kMaxShortPrecision, scale));
  }
  // Before 1970, Flink's fields are correct only for a DATE and a TIME.
  Expression field = flink(call.cast(1, DataType::of(unit == "HOUR" || unit == "MINUTE" ? TypeId::Time : TypeId::Date)));
  if (unit == "DOW") field = flink(call, "-", {field, integer_of(1)});
  return cast_to(field, as_decimal(type), call.session());
}

std::int64_t microseconds(std::string_view unit, Int128 nanos) {
  const TimestampValue time = TimestampValue::of_nanos(nanos);
  constexpr std::int64_t kBeyondMs = 1'000'000'000'000'000;  // the result has 18 digits
  if (time.ms >= kBeyondMs || time.ms <= -kBeyondMs) throw ValueError(sqlstate::kDatetimeOverflow, "the timestamp is out of range");
  return (unit == "EPOCH" ? time.ms : floor_mod(time.ms, kMsPerMinute)) * 1000 + time.nanos / 1000;
}

/// Takes a timestamp, months and milliseconds. Months and whole days are added to the local time, and the remainder to the instant.
KernelPtr calendar_sum_kernel(const Expression& call) {
  const bool is_local = call.argument(0).type().id == Timestamp;
  return each_row<Int128, Int128, std::int32_t, std::int64_t>(
      [is_local, zone = call.session().zone](Int128 nanos, std::int32_t months, std::int64_t ms) {
        constexpr std::int64_t kMostMs = std::int64_t{1} << 53;
        const std::int64_t start = TimestampValue::of_nanos(nanos).ms;
        if (std::max(start, ms) > kMostMs || std::min(start, ms) < -kMostMs)
          throw ValueError(sqlstate::kDatetimeOverflow, "the timestamp is out of range");
        const std::int64_t rest = ms % kMsPerDay;
        const std::int64_t local = add_months_to_ms(is_local ? start : zone.to_local(start), months) + ms - rest;
        const std::int64_t end = is_local || months != 0 || ms != rest ? zone.to_later_instant(local) : start;
        return nanos + Int128{end - start + rest} * 1'000'000;
      });
}

/// ADD IN ZONE (timestamp, interval), and AS INSTANT, which has no interval.
Expression bind_calendar_sum(Call& call) {
  const DataType type = call.type(0);
  const auto part = [&](TypeId id) { return call.size() == 2 && call.type(1).id == id ? call[1] : integer_of(0, id); };
  call.arguments() = {call[0], part(IntervalMonths), part(IntervalMillis)};
  const Expression sum = cast_to_nanos(call, 0, type.id).returns(DataType::of(TimestampLtz, kNanosPrecision));
  return cast_to(folded(sum), DataType::of(TimestampLtz, type.precision), call.session());
}

/// Whether an expression has an interval literal in days or weeks, or else one in another unit.
bool has_interval_literal(const syntax::Expr& expression, bool of_days) {
  return std::ranges::any_of(expression.arguments, [&](const syntax::Expr& part) {
    if (expression.kind != syntax::Expr::Kind::Interval) return has_interval_literal(part, of_days);
    return (part.text == "DAY" || part.text == "WEEK") == of_days;
  });
}

constexpr std::array kTimeOverrides{
    Function{"EXTRACT", &bind_extract, &by_row<&microseconds>},
    Function{"ADD IN ZONE", &bind_calendar_sum, &calendar_sum_kernel},
    Function{"AS INSTANT", &bind_calendar_sum, &calendar_sum_kernel},
};

}  // namespace

std::span<const Function> time_overrides() { return kTimeOverrides; }

}  // namespace weir::sql::of_postgres

namespace weir::sql {

rows::Expression postgres_time_sum(const syntax::Expr& sum, rows::Expressions operands, const rows::Session& session) {
  using rows::TypeId;
  const std::size_t interval_index = operands[1].type().is_interval() ? 1 : 0;
  const rows::Expression& interval = operands[interval_index];
  rows::Expression& time = operands[1 - interval_index];
  if (time.type().id == TypeId::Date) time = rows::cast_to(time, rows::DataType::of(TypeId::Timestamp, 0), session);
  const bool of_months = interval.type().id == TypeId::IntervalMonths;
  const bool has_fraction = !of_months && (!interval.is_constant() || (!interval.is_null() && interval.value().integer() % 1000 != 0));
  if (has_fraction && (time.type().is_timestamp() || time.type().id == TypeId::Time) && time.type().precision < rows::kMillisPrecision)
    time = rows::cast_to(time, rows::DataType::of(time.type().id, rows::kMillisPrecision), session);
  rows::Expression by_length = rows::make_call(sum.text, operands, session);
  if (time.type().id != TypeId::TimestampLtz || (session.zone.is_fixed() && !of_months)) return by_length;
  const bool of_days = of_postgres::has_interval_literal(sum.arguments[interval_index], true);
  if (!of_months && of_days == of_postgres::has_interval_literal(sum.arguments[interval_index], false))
    throw rows::CallError(sqlstate::kFeatureNotSupported,
                          "a day is not always 24 hours in the session time zone; add days and shorter intervals as separate literals");
  if (!of_months && !of_days) return by_length;
  return postgres_function("ADD IN ZONE", {time, rows::make_call(sum.text, {interval}, session)}, session);
}

}  // namespace weir::sql
