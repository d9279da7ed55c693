// A time plus or minus an interval, and sums and multiples of intervals. A month added to the 31st ends at the month's last day. A
// TIMESTAMP_LTZ moves by the interval's length, and by months as in UTC, whatever the session's zone is. A TIME goes round the clock.
#include <cmath>
#include <limits>
#include <utility>

#include <weir/base/error_codes.hpp>
#include <weir/rows/calendar.hpp>
#include <weir/rows/calls.hpp>
#include <weir/rows/column_loops.hpp>
#include <weir/rows/each_row.hpp>
#include <weir/rows/operator_tables.hpp>
#include <weir/rows/value_text.hpp>

namespace weir::rows {
namespace {

template <class T>
Vector add_same_units(const Operands& in) {
  const Entries<T> a = in.entries<T>(0);
  const Entries<T> b = in.entries<T>(1);
  if (in.call().is_call("+")) return map_pairs<T>(a, b, in.size(), [](T x, T y) { return wrapped_sum(x, y); });
  return map_pairs<T>(a, b, in.size(), [](T x, T y) { return wrapped_difference(x, y); });
}

KernelPtr add_months_kernel(const DataType& type, std::int64_t direction) {
  if (type.id == TypeId::Date) {
    return each_row<std::int32_t, std::int32_t, std::int32_t>([direction](std::int32_t days, std::int32_t months) {
      return static_cast<std::int32_t>(add_months_to_days(days, direction * months));
    });
  }
  if (type.storage() == Storage::Int64) {
    return each_row<std::int64_t, std::int64_t, std::int32_t>(
        [direction](std::int64_t ms, std::int32_t months) { return add_months_to_ms(ms, direction * months); });
  }
  return each_row<Int128, Int128, std::int32_t>([direction](Int128 nanos, std::int32_t months) {
    const TimestampValue timestamp = TimestampValue::of_nanos(nanos);
    return TimestampValue{add_months_to_ms(timestamp.ms, direction * months), timestamp.nanos}.all_nanos();
  });
}

KernelPtr time_sum_kernel(const Expression& call) {
  const DataType& type = call.type();
  const DataType& interval = call.argument(1).type();
  const std::int64_t direction = call.is_call("+") ? 1 : -1;
  if (type.id == TypeId::IntervalMonths) return kernel_of(&add_same_units<std::int32_t>);
  if (interval.id == TypeId::IntervalMonths) return add_months_kernel(type, direction);
  if (type.storage() == Storage::Int64) return kernel_of(&add_same_units<std::int64_t>);
  if (type.storage() == Storage::Int128) {
    return each_row<Int128, Int128, std::int64_t>(
        [direction](Int128 nanos, std::int64_t ms) { return wrapped_sum(nanos, Int128{ms} * direction * 1'000'000); });
  }
  return each_row<std::int32_t, std::int32_t, std::int64_t>([direction, id = type.id](std::int32_t time, std::int64_t ms) {
    if (id == TypeId::Date) return static_cast<std::int32_t>(time + direction * (ms / kMsPerDay));
    return static_cast<std::int32_t>(floor_mod(time + direction * (ms % kMsPerDay), kMsPerDay));
  });
}

constexpr Function kTimePlus = {.name = "+", .bind = &bind_time_arithmetic, .kernel = &time_sum_kernel, .cost = Function::Cost::Cheap};
constexpr Function kTimeMinus = {.name = "-", .bind = &bind_time_arithmetic, .kernel = &time_sum_kernel, .cost = Function::Cost::Cheap};

/// The factor is a BIGINT or a DOUBLE. A fraction of the interval's unit is cut off.
Vector scale_intervals(const Operands& in) {
  const bool divides = in.call().is_call("/");
  const bool whole = in[1].vector().storage() == Storage::Int64;
  Vector result(in.call().type());
  for (std::size_t row = 0; row < in.size(); ++row) {
    const Int128 length = in[0].vector().integer(in[0].at(row));
    if (in.skips(row)) {
      result.push_integer(0);
    } else if (whole) {
      const std::int64_t factor = in.entries<std::int64_t>(1)[row];
      if (divides && factor == 0) in.fail(row, sqlstate::kDivisionByZero, "division by zero");
      result.push_integer(divides ? length / factor : length * factor);
    } else {
      const double factor = in.entries<double>(1)[row];
      const double scaled = divides ? static_cast<double>(length) / factor : static_cast<double>(length) * factor;
      if (!(std::abs(scaled) < static_cast<double>(std::numeric_limits<std::int64_t>::max())))
        in.fail(row, sqlstate::kNumericOutOfRange, "overflow of an interval");
      result.push_integer(static_cast<std::int64_t>(scaled));
    }
  }
  return result;
}

KernelPtr interval_scale_kernel(const Expression&) { return kernel_of(&scale_intervals); }

constexpr Function kIntervalTimes = {.name = "*", .bind = &bind_time_arithmetic, .kernel = &interval_scale_kernel};
constexpr Function kIntervalDivided = {.name = "/", .bind = &bind_time_arithmetic, .kernel = &interval_scale_kernel};

bool is_point_in_time(const DataType& type) { return type.is_timestamp() || type.id == TypeId::Date || type.id == TypeId::Time; }

[[noreturn]] void refuse_operands(const Call& call) {
  const std::string_view sign = call.function().name;
  std::string message = "there is no operator " + name_of(call.type(0)) + " " + std::string(sign) + " " + name_of(call.type(1));
  if (sign == "-" && is_point_in_time(call.type(0)) && is_point_in_time(call.type(1))) message += ": use TIMESTAMPDIFF";
  else if (is_point_in_time(call.type(0)) && call.type(1).is_number()) message += ": use an interval, such as INTERVAL '1' DAY";
  else if (sign == "+" && call.type(0).is_text() && call.type(1).is_text())
    throw CallError(sqlstate::kUndefinedFunction, message + ": use || to concatenate strings", {}, error_codes::kStringAddition);
  else if (call.type(0).is_text() || call.type(1).is_text()) message += ": CAST the string";
  call.refuse(message);
}

}  // namespace

Expression bind_time_arithmetic(Call& call) {
  const char sign = call.function().name.front();
  const bool turned = (sign == '+' && is_point_in_time(call.type(1))) || (sign == '*' && call.type(1).is_interval());
  const Expression& first = call[turned ? 1 : 0];
  const Expression& second = call[turned ? 0 : 1];
  const DataType& type = first.type();
  if (second.type().id == TypeId::Null && (is_point_in_time(type) || type.is_interval())) return null_of(type);
  if ((sign == '*' || sign == '/') && type.is_interval() && second.type().is_number()) {
    const Expression factor = cast_to(second, DataType::of(second.type().is_integer() ? TypeId::BigInt : TypeId::Double), {});
    return plain_call(sign == '*' ? kIntervalTimes : kIntervalDivided, {first, factor}, type);
  }
  if ((sign != '+' && sign != '-') || !second.type().is_interval() || (!is_point_in_time(type) && type.id != second.type().id)) {
    refuse_operands(call);
  }
  if (type.id == TypeId::Time && second.type().id == TypeId::IntervalMonths) return if_else(is_null(second), null_of(type), first);
  return plain_call(sign == '+' ? kTimePlus : kTimeMinus, {first, second}, type);
}

}  // namespace weir::rows
