#include <algorithm>
#include <array>

#include <weir/rows/calls.hpp>
#include <weir/rows/column_loops.hpp>
#include <weir/rows/function_families.hpp>
#include <weir/rows/time_unit.hpp>
#include <weir/rows/value_text.hpp>

namespace weir::rows {

namespace {
namespace of_times {

using namespace family;
using enum TypeId;

bool is_point(const DataType& type) { return type.is_timestamp() || type.id == TypeId::Date || type.id == Time; }

/// Casts an argument to a timestamp with millisecond precision.
void cast_to_ms(Call& call, std::size_t index, TypeId id) {
  if (!is_point(call.type(index)) && call.type(index).id != Null) call.refuse(index, "a date, a time or a timestamp");
  if (call.type(index).id != id || call.type(index).storage() != Storage::Int64) call.cast(index, DataType::of(id, kMillisPrecision));
}

using DatePart = std::int64_t (*)(std::int64_t days);

std::int64_t counted_from_one(std::int64_t year, std::int64_t years) { return (year + (year > 0 ? years - 1 : 1 - years)) / years; }

DatePart date_part_named(std::string_view name) {
  using Number = std::int64_t;
  constexpr std::array<std::pair<std::string_view, DatePart>, 12> kParts{{
      {"YEAR", [](Number days) -> Number { return date_of(days).year; }},
      {"QUARTER", [](Number days) -> Number { return (date_of(days).month + 2) / 3; }},
      {"MONTH", [](Number days) -> Number { return date_of(days).month; }},
      {"WEEK", [](Number days) -> Number { return iso_week(days); }},
      {"DAY", [](Number days) -> Number { return date_of(days).day; }},
      {"DOY", [](Number days) -> Number { return day_of_year(days); }},
      {"DOW", [](Number days) -> Number { return iso_weekday(days) % 7 + 1; }},
      {"ISODOW", [](Number days) -> Number { return iso_weekday(days); }},
      {"ISOYEAR", [](Number days) -> Number { return iso_week_year(days); }},
      {"DECADE", [](Number days) -> Number { return date_of(days).year / 10; }},
      {"CENTURY", [](Number days) { return counted_from_one(date_of(days).year, 100); }},
      {"MILLENNIUM", [](Number days) { return counted_from_one(date_of(days).year, 1000); }},
  }};
  for (const auto& [known, part] : kParts) {
    if (name == known) return part;
  }
  return nullptr;
}

bool is_below_ms(std::string_view unit) { return unit == "MICROSECOND" || unit == "NANOSECOND"; }

Expression bind_extract(Call& call) {
  const std::string name(call.count(2, 2).word(0));
  const TimeUnit unit = time_unit_named(name);
  const TypeId type = call.type(1).id;
  bool fits = unit.exists() || date_part_named(name) != nullptr || is_below_ms(name) || name == "EPOCH";
  if (type == IntervalMonths) fits = unit.months > 0;
  if (type == IntervalMillis) fits = unit.ms > 0 && unit.ms <= kMsPerDay;
  if (type == Time) fits = unit.ms > 0 && unit.ms < kMsPerDay;
  if (!fits) call.refuse("a " + to_text(call.type(1).or_null()) + " has no " + name);
  if (is_below_ms(name) && call.type(1).is_timestamp()) call.cast(1, DataType::of(Timestamp, 9));
  else if (!call.type(1).is_interval()) cast_to_ms(call, 1, Timestamp);
  return call.returns(BigInt);
}

/// Divisions round toward zero, as Flink's do: before 1970 its hours are negative.
template <std::int64_t Unit, std::int64_t Within>
KernelPtr clock_part_kernel() {
  return each_row<std::int64_t, Text, std::int64_t>([](const Text&, std::int64_t ms) { return ms % Within / Unit; });
}

KernelPtr extract_kernel(const Expression& call) {
  const std::string_view name = *constant_text(call, 0);
  const DataType& type = call.argument(1).type();
  if (type.id == IntervalMonths) {
    return each_row<std::int64_t, Text, std::int32_t>([unit = time_unit_named(name).months](const Text&, std::int32_t months) {
      return unit == 3 ? (months % 12 - 1) / 3 + 1 : unit == 1 ? months % 12 : months / unit;
    });
  }
  const std::int64_t nanos_per_unit = name == "MICROSECOND" ? 1000 : 1;
  if (type.storage() == Storage::Int128) {
    return each_row<std::int64_t, Text, Int128>([nanos_per_unit](const Text&, Int128 nanos) {
      const TimestampValue timestamp = TimestampValue::of_nanos(nanos);
      return (timestamp.ms % kMsPerSecond * 1'000'000 + timestamp.nanos) / nanos_per_unit;
    });
  }
  if (name == "HOUR") return clock_part_kernel<kMsPerHour, kMsPerDay>();
  if (name == "MINUTE") return clock_part_kernel<kMsPerMinute, kMsPerHour>();
  if (name == "SECOND") return clock_part_kernel<kMsPerSecond, kMsPerMinute>();
  if (name == "MILLISECOND" || is_below_ms(name)) return clock_part_kernel<1, kMsPerSecond>();  // of a date it is 0 in any unit
  if (name == "EPOCH") return each_row<std::int64_t, Text, std::int64_t>([](const Text&, std::int64_t ms) { return ms / kMsPerSecond; });
  const DatePart part = type.id == IntervalMillis ? [](std::int64_t days) { return days; } : date_part_named(name);
  return each_row<std::int64_t, Text, std::int64_t>([part, day = std::int64_t{0}, value = part(0)](const Text&, std::int64_t ms) mutable {
    if (ms / kMsPerDay != day) value = part(day = ms / kMsPerDay);
    return value;
  });
}

/// YEAR(t) is EXTRACT(YEAR FROM t).
Expression bind_part(Call& call) {
  std::string_view unit = call.function().name;
  if (unit.starts_with("DAYOF")) unit = unit == "DAYOFWEEK" ? "DOW" : unit == "DAYOFYEAR" ? "DOY" : "DAY";
  const DataType& type = call.count(1, 1).type(0);
  if (!is_point(type) && !type.is_interval() && type.id != Null) call.refuse(0, "a date, a time, a timestamp or an interval");
  return make_call("EXTRACT", {text_of(unit), call[0]}, call.session());
}

TimeUnit unit_of(Call& call) {
  const TimeUnit unit = time_unit_named(call.count(3, 3).word(0));
  if (!unit.exists()) call.refuse(std::string(call.function().name) + " does not support the unit " + std::string(call.word(0)));
  return unit;
}

Expression bind_add(Call& call) {
  const TimeUnit unit = unit_of(call);
  if (!call.type(1).is_integer()) call.take(1, Int);
  if (!is_point(call.type(2))) cast_to_ms(call, 2, Timestamp);
  if (call.type(2).id == TypeId::Date && unit.ms % kMsPerDay != 0) call.cast(2, DataType::of(Timestamp));
  if (call.type(2).is_timestamp() && unit.ms == 1 && call.type(2).precision < kMillisPrecision)
    call.cast(2, DataType::of(call.type(2).id, kMillisPrecision));
  const Expression one = unit.months > 0 ? integer_of(unit.months, IntervalMonths) : integer_of(unit.ms, IntervalMillis);
  return make_call("+", {call[2], make_call("*", {one, call[1]}, call.session())}, call.session());
}

/// Two instants stay instants; other times are converted to the session's local time.
void take_two_times(Call& call, std::size_t first) {
  const TypeId type = call.type(first).id == TimestampLtz && call.type(first + 1).id == TimestampLtz ? TimestampLtz : Timestamp;
  cast_to_ms(call, first, type);
  cast_to_ms(call, first + 1, type);
}

/// Flink counts whole seconds at the finest, and multiplies them for smaller units. The kernel does that for MILLISECOND.
Expression bind_difference(Call& call) {
  if (is_below_ms(call.count(3, 3).word(0))) {
    const Expression seconds = make_call("TIMESTAMPDIFF", {text_of("SECOND"), call[1], call[2]}, call.session());
    const Expression factor = call.word(0) == "NANOSECOND" ? integer_of(1'000'000'000, BigInt) : integer_of(1'000'000, Int);
    return make_call("*", {seconds, factor}, call.session());
  }
  unit_of(call);
  take_two_times(call, 1);
  return call.returns(Int);
}

/// Counts as Flink does: by days, minus one if the last day is incomplete, which increases the magnitude of a negative count.
std::int64_t flink_months_between(std::int64_t from_ms, std::int64_t to_ms) {
  const std::int64_t from_day = floor_div(from_ms, kMsPerDay);
  const std::int64_t to_day = floor_div(to_ms, kMsPerDay);
  const std::int64_t months = months_between(from_day * kMsPerDay, to_day * kMsPerDay);
  const bool falls_short = add_months_to_days(from_day, months) == to_day && floor_mod(to_ms, kMsPerDay) < floor_mod(from_ms, kMsPerDay);
  return falls_short ? months - 1 : months;
}

KernelPtr difference_kernel(const Expression& call) {
  return each_row<std::int32_t, Text, std::int64_t, std::int64_t>(
      [unit = time_unit_named(*constant_text(call, 0))](const Text&, std::int64_t from, std::int64_t to) {
        if (unit.ms == 1) return static_cast<std::int32_t>((to - from) / kMsPerSecond * kMsPerSecond);
        return static_cast<std::int32_t>(unit.months > 0 ? flink_months_between(from, to) / unit.months : (to - from) / unit.ms);
      });
}

/// `(to - from) DAY`: the unit only tells whether the interval is of months or of milliseconds.
Expression bind_span(Call& call) {
  const TimeUnit unit = time_unit_named(call.count(3, 3).word(2));
  if (!unit.exists()) call.refuse("Weir does not support the interval unit " + std::string(call.word(2)));
  if (unit.months > 0) {
    const Expression months = make_call("TIMESTAMPDIFF", {text_of("MONTH"), call[1], call[0]}, call.session());
    return cast_to(months, DataType::of(IntervalMonths), call.session());
  }
  take_two_times(call, 0);
  return call.returns(IntervalMillis);
}

std::int64_t span_between(std::int64_t to_ms, std::int64_t from_ms) { return wrapped_difference(to_ms, from_ms); }

/// Periods include both ends, which may come in either order; the second may be a length.
Expression bind_overlaps(Call& call) {
  const Session& session = call.count(4, 4).session();
  Expressions ends;
  for (const std::size_t first : {0, 2}) {
    if (!is_point(call.type(first))) call.refuse(first, "a date, a time or a timestamp");
    const Expression& a = call[first];
    const Expression b = call.type(first + 1).is_interval() ? make_call("+", {a, call[first + 1]}, session) : call[first + 1];
    const Expression ascends = make_call("<=", {a, b}, session);
    ends.push_back(if_else(ascends, a, b, session));
    ends.push_back(if_else(ascends, b, a, session));
  }
  return all_of({make_call(">=", {ends[1], ends[2]}, session), make_call(">=", {ends[3], ends[0]}, session)});
}

Expression bind_now(Call& call) { return call.count(0, 0).returns(DataType::of(TimestampLtz, kMillisPrecision)); }

Vector now(const Operands& in) {
  Vector out = in.result();
  std::ranges::fill(out.edit<std::int64_t>(), in.now().ms);
  return out;
}

template <TypeId Type>
Expression bind_local_now(Call& call) {
  Expression instant = make_call("NOW", {}, call.count(0, 0).session());
  if (Type == TimestampLtz) return instant;
  const Expression local = cast_to(instant, DataType::of(Timestamp, kMillisPrecision), call.session());
  return Type == Timestamp ? local : cast_to(local, DataType::of(Type), call.session());
}

Expression bind_watermark(Call& call) {
  if (!call.count(1, 1).type(0).is_timestamp()) call.refuse(0, "an event-time attribute");
  return call.returns_exactly(DataType::of(call.type(0).id, kMillisPrecision).or_null());
}

Vector watermark(const Operands& in) {
  if (in.watermark() == EventTime::min()) return Vector::nulls_of(in.call().type(), in.size());
  Vector out = in.result();
  std::ranges::fill(out.edit<std::int64_t>(), in.watermark().ms);
  return out;
}

constexpr Function clock_function(std::string_view name) {
  return {.name = name, .bind = &bind_now, .kernel = &by_batch<&now>, .cost = Function::Cost::Cheap, .varies = Function::Varies::ByTime};
}

constexpr std::array kFunctions{
    Function{"EXTRACT", &bind_extract, &extract_kernel, Function::Nulls::Propagate, Function::Cost::Cheap},
    Function{"YEAR", &bind_part},
    Function{"QUARTER", &bind_part},
    Function{"MONTH", &bind_part},
    Function{"WEEK", &bind_part},
    Function{"DAYOFYEAR", &bind_part},
    Function{"DAYOFMONTH", &bind_part},
    Function{"DAYOFWEEK", &bind_part},
    Function{"HOUR", &bind_part},
    Function{"MINUTE", &bind_part},
    Function{"SECOND", &bind_part},
    Function{"TIMESTAMPADD", &bind_add},
    Function{"TIMESTAMPDIFF", &bind_difference, &difference_kernel},
    Function{"TIME SPAN", &bind_span, &by_row<&span_between>},
    Function{"OVERLAPS", &bind_overlaps},
    clock_function("NOW"),
    clock_function("PROCTIME"),
    Function{"CURRENT_TIMESTAMP", &bind_local_now<TimestampLtz>},
    Function{"CURRENT_ROW_TIMESTAMP", &bind_local_now<TimestampLtz>},
    Function{"LOCALTIMESTAMP", &bind_local_now<Timestamp>},
    Function{"CURRENT_DATE", &bind_local_now<TypeId::Date>},
    Function{"CURRENT_TIME", &bind_local_now<Time>},
    Function{"LOCALTIME", &bind_local_now<Time>},
    Function{"CURRENT_WATERMARK", &bind_watermark, &by_batch<&watermark>, Function::Nulls::Seen, Function::Cost::Cheap,
             Function::Varies::ByTime},
};

}  // namespace of_times
}  // namespace

std::span<const Function> time_functions() { return of_times::kFunctions; }

}  // namespace weir::rows
