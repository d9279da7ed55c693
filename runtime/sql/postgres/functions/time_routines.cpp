// PostgreSQL's functions and operators of dates, times and intervals.
#include <cmath>

#include <weir/sql/postgres_input.hpp>
#include <weir/sql/postgres_routine.hpp>
#include <weir/sql/postgres_time.hpp>

namespace weir::sql::of_postgres {
namespace {

/// The zone named by an argument.
const TimeZone& zone_argument(const Arguments& in, std::size_t index) {
  if (in.named_zone && in.named_zone->first == in.text(index)) return in.named_zone->second;
  const std::string name(in.text(index));
  const std::optional<TimeZone> zone = postgres_zone_or_abbreviation(name);
  if (!zone) throw ValueError("there is no time zone '" + name + "'");
  return in.named_zone.emplace(name, *zone).second;
}

std::int64_t add_interval(std::int64_t time, const PostgresInterval& interval, const TimeZone& zone) {
  if (interval.months != 0) {
    const std::int64_t local = local_micros(time, zone);
    time = instant_micros(add_months_to_ms(floor_div(local, 1000), interval.months) * 1000 + floor_mod(local, 1000), zone);
  }
  if (interval.days != 0) time = instant_micros(local_micros(time, zone) + interval.days * kMicrosPerDay, zone);
  if (__builtin_add_overflow(time, interval.micros, &time)) throw ValueError(sqlstate::kDatetimeOverflow, "the timestamp is out of range");
  return time;
}

Datum add_days(const Arguments& in) {
  const std::int64_t days = in.integer(0) + in.integer(1);
  if (!std::in_range<std::int32_t>(days)) throw ValueError(sqlstate::kDatetimeOverflow, "the date is out of range");
  return datum(days);
}

Datum date_trunc(const Arguments& in) {
  const TimeZone& zone = in.size() == 3 ? zone_argument(in, 2) : in.zone_of(1);
  const PostgresInterval unit = length_of_unit(time_unit_named(in.text(0)));
  const std::int64_t local = local_micros(in.micros(1), zone);
  if (unit.micros != 0) return timestamp_datum(in.micros(1) - floor_mod(local, unit.micros));
  std::int64_t days = floor_div(local, kMicrosPerDay);
  if (unit.days == 7) days -= iso_weekday(days) - 1;
  if (unit.months != 0) {
    const CivilDate date = date_of(days);
    const std::int64_t years = date.year - (unit.months >= 1200 ? 1 : 0);  // a century begins with its year 1
    days = add_months_to_days(days - date.day + 1, -floor_mod(years * 12 + date.month - 1, unit.months));
  }
  return timestamp_datum(instant_micros(days * kMicrosPerDay, zone));
}

Datum interval_trunc(const Arguments& in) {
  const PostgresInterval unit = length_of_unit(time_unit_named(in.text(0)));
  const auto [months, days, micros] = in.interval(1);
  if (unit.days > 1) throw ValueError("an interval cannot be truncated to weeks");
  if (unit.months != 0) return PostgresInterval{months - months % unit.months}.stored();
  return PostgresInterval{months, days, unit.micros == 0 ? 0 : micros - micros % unit.micros}.stored();
}

Datum date_bin(const Arguments& in) {
  const PostgresInterval stride = in.interval(0);
  if (stride.months != 0 || stride.span() <= 0) throw ValueError("the stride must be positive, and cannot have months or years");
  return timestamp_datum(in.micros(1) - floor_mod(in.micros(1) - in.micros(2), stride.span()));
}

Datum at_time_zone(const Arguments& in) {
  const TimeZone& zone = zone_argument(in, 0);
  return timestamp_datum(in.type(1).id == Timestamp ? instant_micros(in.micros(1), zone) : local_micros(in.micros(1), zone));
}

/// Subtracts field by field. A borrowed month has the length of the earlier time's month.
Datum age(const Arguments& in) {
  const std::int64_t a = local_micros(in.micros(0), in.zone_of(0));
  const std::int64_t b = local_micros(in.micros(1), in.zone_of(1));
  const auto [first, last] = std::minmax(a, b);
  const CivilDate from = date_of(floor_div(first, kMicrosPerDay));
  const CivilDate to = date_of(floor_div(last, kMicrosPerDay));
  PostgresInterval result{std::int64_t{to.year - from.year} * 12 + to.month - from.month, to.day - from.day,
                          floor_mod(last, kMicrosPerDay) - floor_mod(first, kMicrosPerDay)};
  if (result.micros < 0) result = result + PostgresInterval{0, -1, kMicrosPerDay};
  if (result.days < 0) result = result + PostgresInterval{-1, days_in_month(from.year, from.month)};
  return (a < b ? -result : result).stored();
}

/// The epoch and the units up to a second are returned in microseconds, and the scale of the result places the point.
Datum interval_field(const Arguments& in) {
  const auto [months, days, micros] = in.interval(1);
  const std::string name = time_unit_named(in.text(0));
  if (name == "epoch") return datum(in.interval(1).span() + months / 12 * (kMicrosPerDay * 21 / 4));  // a year has 365.25 days
  const PostgresInterval unit = length_of_unit(name);
  if (name == "month" || name == "quarter") return datum(name == "month" ? months % 12 : months % 12 / 3 + 1);
  if (name == "hour" || name == "minute") return datum((name == "hour" ? micros : micros % kMicrosPerHour) / unit.micros);
  return datum(unit.months != 0 ? months / unit.months : unit.days != 0 ? days / unit.days : micros % kMicrosPerMinute);
}

Expression bind_interval_field(const Expressions& arguments, const ExpressionContext& context) {
  static constexpr Routine kField{"extract", "", "", &interval_field};
  const std::string unit = time_unit_named(sql::constant_text(arguments[0]).value_or(""));
  const int scale = unit == "epoch" || unit == "second" ? 6 : unit == "millisecond" ? 3 : 0;
  return kField.typed_call(arguments, DataType::of(TypeId::Decimal, 19, scale), context.session);
}

Expression bind_time_field(const Expressions& arguments, const ExpressionContext& context) {
  return bind_interval_field({arguments[0], expand("b::interval", arguments, context)}, context);
}

Expression bind_date_part(const Expressions& arguments, const ExpressionContext& context) {
  if (arguments[0].is_null()) return null_of(DataType::of(Double));
  const auto unit = sql::constant_text(arguments[0]);
  if (!unit) throw CallError(sqlstate::kFeatureNotSupported, "Weir supports only a constant as the unit of date_part", 0);
  return expand("extract(" + text_literal(time_unit_named(*unit)) + " FROM b)::float8", arguments, context);
}

Datum time_series(const Arguments& in) {
  const PostgresInterval step = in.interval(2);
  if (step.span() == 0) throw ValueError("invalid step 0");
  check_series_length((in.micros(1) - in.micros(0)) / step.span());
  Datums all;
  for (std::int64_t time = in.micros(0); step.span() > 0 ? time <= in.micros(1) : time >= in.micros(1);
       time = add_interval(time, step, in.zone_of(0))) {
    all.push_back(timestamp_datum(time));
    check_series_length(std::ssize(all));
  }
  return Datum::of_parts(std::move(all));
}

Datum make_date(const Arguments& in) {
  const CivilDate date{static_cast<std::int32_t>(in.integer(0)), static_cast<std::int32_t>(in.integer(1)),
                       static_cast<std::int32_t>(in.integer(2))};
  if (date.year < 1 || date.year > 9999 || !is_valid(date)) throw ValueError(sqlstate::kDatetimeOverflow, "the date is out of range");
  return datum(days_of(date));
}

Datum make_interval(const Arguments& in) {
  constexpr std::array kUnits = {"year", "month", "week", "day", "hour", "minute", "second"};
  PostgresInterval sum;
  for (std::size_t i = 0; i < in.size(); ++i)
    sum = sum + length_of_unit(kUnits.at(i)).scaled(in.type(i).is_real() ? in[i].real() : static_cast<double>(in.integer(i)));
  return sum.stored();
}

Datum justify_hours(const Arguments& in) {
  const PostgresInterval months{in.interval(0).months};
  return (months + PostgresInterval::of_micros(in.interval(0).span() - months.span())).stored();
}

Datum justify_days(const Arguments& in) {
  const std::int64_t days = in.interval(0).months * 30 + in.interval(0).days;
  return PostgresInterval{days / 30, days % 30, in.interval(0).micros}.stored();
}

Datum round_interval(const Arguments& in) {
  return PostgresInterval{in.interval(0).months, in.interval(0).days, rounded_duration(in.interval(0).micros, in.integer(1))}.stored();
}

Datum make_clock(const Arguments& in) {
  const PostgresInterval clock =
      length_of_unit("second").scaled(static_cast<double>(in.integer(0) * 3600 + in.integer(1) * 60) + in[2].real());
  if (in.integer(0) < 0 || in.integer(1) < 0 || in.integer(1) > 59 || in[2].real() < 0 || in[2].real() > 60 || clock.micros > kMicrosPerDay)
    throw ValueError(sqlstate::kDatetimeOverflow, "the time is out of range");
  return clock.stored();
}

Datum justify_interval(const Arguments& in) {
  const PostgresInterval length = PostgresInterval::of_micros(in.interval(0).span());
  return PostgresInterval{length.days / 30, length.days % 30, length.micros}.stored();
}

Datum sum_intervals(const Arguments& in) {
  PostgresInterval sum;
  for (const Datum& element : in[0].parts()) sum = sum + PostgresInterval::of(element, in.type(0).element());
  return in[0].parts().empty() ? Datum() : sum.stored();
}

Datum timestamp_difference(const Arguments& in) { return PostgresInterval::of_micros(in.micros(0) - in.micros(1)).stored(); }

// Of two overloads that fit equally well, the first is chosen.
constexpr Routine kTimeRoutines[] = {
    {"operator+", "interval interval", "a", [](const Arguments& in) { return (in.interval(0) + in.interval(1)).stored(); }},
    {"operator+", "datetime interval", "a",
     [](const Arguments& in) { return timestamp_datum(add_interval(in.micros(0), in.interval(1), in.zone_of(0))); }},
    {"operator+", "time interval", "a",
     [](const Arguments& in) { return datum(floor_mod(in.integer(0) + in.interval(1).micros / 1000, kMsPerDay)); }},
    {"operator+", "date int4", "a", &add_days},
    {"operator+", "date interval", "a::timestamp + b"},
    {"operator+", "date time", "a + b::interval"},
    {"operator+", "time date", "b + a"},
    {"operator+", "int4 date", "b + a"},
    {"operator+", "interval datetime", "b + a"},
    {"operator+", "interval date", "b + a"},
    {"operator+", "interval time", "b + a"},
    {"operator-", "interval", "a", [](const Arguments& in) { return (-in.interval(0)).stored(); }},
    {"operator-", "timestamp timestamp", "interval", &timestamp_difference},
    {"operator-", "timestamptz timestamptz", "interval", &timestamp_difference},
    {"operator-", "date date", "int4", [](const Arguments& in) { return datum(in.integer(0) - in.integer(1)); }},
    {"operator-", "time time", "a::interval - b::interval"},
    {"operator-", "interval interval", "a + -b"},
    {"operator-", "any interval", "a + -b"},
    {"operator-", "date int4", "a + -b"},
    {"operator*", "interval float8", "a", [](const Arguments& in) { return in.interval(0).scaled(in[1].real()).stored(); }},
    {"operator*", "float8 interval", "b * a"},
    {"operator/", "interval float8", "a", [](const Arguments& in) { return in.interval(0).scaled(1, in[1].real()).stored(); }},
    {"$span", "interval", "int8", [](const Arguments& in) { return datum(in.interval(0).span()); }},
    {"$sum", "_interval", "interval", &sum_intervals},
    {"$avg", "_interval", "$sum(a) / cardinality(a)"},
    {"date_trunc", "text datetime", "b", &date_trunc},
    {"date_trunc", "text timestamptz text", "b", &date_trunc},
    {"date_trunc", "text interval", "b", &interval_trunc},
    {"date_bin", "interval timestamptz timestamptz", "b", &date_bin},
    {"date_bin", "interval timestamp timestamp", "b", &date_bin},
    {"timezone", "text timestamptz", "timestamp", &at_time_zone},
    {"timezone", "text timestamp", "timestamptz", &at_time_zone},
    {"timezone", "interval timestamptz", "timezone('UTC', b) + a"},
    {"timezone", "interval timestamp", "timezone('UTC', b - a)"},
    {"$timezone", "timestamptz", "round(extract(epoch FROM a::timestamp - timezone('UTC', a)))"},
    {"$timezone_hour", "timestamptz", "div($timezone(a), 3600)"},
    {"$timezone_minute", "timestamptz", "div($timezone(a), 60) % 60"},
    {"age", "datetime datetime", "interval", &age},
    {"age", "datetime", "age(current_date, a)"},
    {"extract", "text interval", &bind_interval_field},
    {"extract", "text time", &bind_time_field},
    {"date_part", "text any", &bind_date_part},
    {"date_part", "text date", "date_part(a, b::timestamp)"},
    {"generate_series", "timestamptz timestamptz interval", "_timestamptz", &time_series},
    {"generate_series", "timestamp timestamp interval", "_timestamp", &time_series},
    {"to_timestamp", "float8", "timestamptz '2000-01-01Z' + (a - 946684800) * interval '1 second'"},
    {"make_date", "int4 int4 int4", "date", &make_date},
    {"$clock", "int4 int4 float8", "interval", &make_clock},
    {"make_time", "int4 int4 float8", "$clock(a, b, c)::text::time"},
    {"make_timestamp", "int4 int4 int4 int4 int4 float8", "make_date(a, b, c) + $clock(d, e, f)"},
    {"make_timestamptz", "int4 int4 int4 int4 int4 float8", "make_timestamp(a, b, c, d, e, f)::timestamptz"},
    {"make_timestamptz", "int4 int4 int4 int4 int4 float8 text", "(make_timestamp(a, b, c, d, e, f) || ' ' || g)::timestamptz"},
    {"make_interval", "int4? int4? int4? int4? int4? int4? float8?", "interval", &make_interval},
    {"justify_hours", "interval", "a", &justify_hours},
    {"justify_interval", "interval", "a", &justify_interval},
    {"justify_days", "interval", "a", &justify_days},
    {"$micros", "datetime", "int8", [](const Arguments& in) { return datum(in.micros(0)); }},
    {"$round", "datetime int4", "a", [](const Arguments& in) { return timestamp_datum(rounded_timestamp(in.micros(0), in.integer(1))); }},
    {"$round", "time int4", "a", [](const Arguments& in) { return datum(rounded_duration(in.integer(0) * 1000, in.integer(1)) / 1000); }},
    {"$round", "interval int4", "a", &round_interval},
    {"current_timestamp", "int4", "$round(now(), a)"},
    {"localtimestamp", "int4", "$round(localtimestamp, a)"},
    {"overlaps", "any any any any", "$overlaps(least(a, b), $end(a, b), least(c, d), $end(c, d))"},
    {"overlaps", "any interval any any", "(a, a + b) OVERLAPS (c, d)"},
    {"overlaps", "any any any interval", "(a, b) OVERLAPS (c, c + d)"},
    {"$end", "any any", "CASE WHEN a < b THEN b WHEN a >= b THEN a END"},
    {"$overlaps", "any any any any", "CASE WHEN a > c AND a < d OR c > a AND c < b THEN true WHEN num_nulls(b, d) = 0 THEN a = c END"},
    {"date", "any", "a::date"},
    {"isfinite", "any", "a = a"},
    {"transaction_timestamp statement_timestamp clock_timestamp", "", "now()"},
};

}  // namespace

std::span<const Routine> time_routines() { return kTimeRoutines; }

}  // namespace weir::sql::of_postgres
