#include <weir/connectors/value_texts.hpp>

#include <algorithm>

#include <weir/base/text.hpp>
#include <weir/connectors/common_times.hpp>
#include <weir/connectors/field_names.hpp>
#include <weir/connectors/number_text.hpp>
#include <weir/encoding/ascii.hpp>
#include <weir/record/logical_value.hpp>

namespace weir {
namespace {

constexpr std::int64_t kSecondsOfDay = 86'400;
constexpr std::int64_t kNanosOfSecond = 1'000'000'000;
constexpr std::int64_t kNanosOfMillisecond = 1'000'000;

const TimeRules& time_rules_of(const ValueType& type) {
  static const TimeRules defaults;
  return type.notation != nullptr ? type.notation->time : defaults;
}

Timestamp as_timestamp(Instant instant) { return Timestamp::from_nanos(Int128{instant.seconds} * kNanosOfSecond + instant.nanoseconds); }

Instant as_instant(Timestamp time) {
  Instant instant = Instant::of(time.event_time());
  instant.nanoseconds += static_cast<std::uint32_t>(time.nanos() - Timestamp(time.event_time()).nanos());
  return instant;
}

/// Stores as much of it as the kind holds.
std::nullopt_t store_time(Timestamp time, Kind kind, void* value) {
  switch (kind) {
    case Kind::Time: *static_cast<EventTime*>(value) = time.event_time(); break;
    case Kind::Date: *static_cast<Date*>(value) = time.date(); break;
    case Kind::TimeOfDay: *static_cast<TimeOfDay*>(value) = time.time_of_day(); break;
    default: *static_cast<Timestamp*>(value) = time;
  }
  return std::nullopt;
}

Timestamp load_time(Kind kind, const void* value) {
  switch (kind) {
    case Kind::Time: return *static_cast<const EventTime*>(value);
    case Kind::Date: return static_cast<const Date*>(value)->event_time();
    case Kind::TimeOfDay: return Timestamp::from_nanos(static_cast<const TimeOfDay*>(value)->nanos);
    default: return *static_cast<const Timestamp*>(value);
  }
}

bool is_plain_number(std::string_view text) {
  if (text.starts_with('-')) text.remove_prefix(1);
  return !text.empty() && std::ranges::all_of(text, [](char c) { return ascii::is_digit(c) || c == '.'; });
}

/// A count of the unit, with all digits of its fraction.
std::optional<Timestamp> counted_timestamp(std::string_view text, TimeNumbers& times) {
  const Result<Int128> billionths = parse_decimal(text, {28, 9}, Rounding::HalfAwayFromZero);
  if (!billionths) return std::nullopt;
  const Int128 wide = *billionths / kNanosOfSecond;
  const auto whole = static_cast<std::int64_t>(wide);
  const bool has_fraction = *billionths % kNanosOfSecond != 0;
  const bool is_in_doubt = times.unit() == TimeUnit::Milliseconds && !times.is_milliseconds(whole) && likely_unit(whole);
  if (whole != wide || (has_fraction && is_in_doubt) || !times.read(whole)) return std::nullopt;
  switch (times.unit()) {
    case TimeUnit::Seconds: return Timestamp::from_nanos(*billionths);
    case TimeUnit::Milliseconds: return Timestamp::from_nanos(*billionths / 1000);
    case TimeUnit::Microseconds: return Timestamp::from_nanos(*billionths / 1'000'000);
    default: return Timestamp::from_nanos(wide);
  }
}

std::optional<Timestamp> written_timestamp(std::string_view text, const TimeRules& rules, TimeNumbers& times) {
  const auto time = rules.read(text);
  if (!time) return std::nullopt;
  times.note(text, time->change);
  return as_timestamp(time->instant);
}

std::optional<Timestamp> common_instant(std::string_view text, const ValueType& type, TimeNumbers& times) {
  if (!is_plain_number(text)) {
    const auto in_utc = type.notation == nullptr ? parse_timestamp(text) : std::nullopt;
    return in_utc ? in_utc : written_timestamp(text, time_rules_of(type), times);
  }
  if (type.kind == Kind::Timestamp && times.unit() != TimeUnit::Date) return counted_timestamp(text, times);
  const auto time = times.read(text);
  if (!time || times.unit() != TimeUnit::Date) return time;
  std::string local = to_text(*time);  // the digits name no zone
  local.pop_back();
  return written_timestamp(local, time_rules_of(type), times);
}

/// Also 20240417, and midnight, which programs without a type for dates write.
std::optional<Timestamp> common_date(std::string_view text) {
  constexpr std::size_t kDigits = 8;
  const std::string with_clock = std::string(text) + (text.size() == kDigits && is_plain_number(text) ? "T0000" : "");
  const auto scan = scan_common_time(with_clock);
  if (!scan || !scan->rest.empty() || !scan->time.year) return std::nullopt;
  WrittenTime local = scan->time;
  local.offset_seconds = 0;
  const auto time = TimeRules().resolve(local);
  const bool is_midnight = time && time->instant.seconds % kSecondsOfDay == 0 && time->instant.nanoseconds == 0;
  return is_midnight ? std::optional(as_timestamp(time->instant)) : std::nullopt;
}

/// Also 9:30 and 9:30 PM.
std::optional<Timestamp> common_time_of_day(std::string_view text) {
  const std::string with_date = "1970-01-01T" + std::string(text);
  const auto scan = scan_common_time(with_date);
  if (!scan || !scan->rest.empty() || scan->time.offset_seconds || !scan->time.abbreviation.empty() || !scan->time.region.empty())
    return std::nullopt;
  const auto time = TimeRules().resolve(scan->time);
  return time && time->instant.seconds < kSecondsOfDay ? std::optional(as_timestamp(time->instant)) : std::nullopt;
}

std::optional<Misreading> read_any_time(std::string_view text, const ValueType& type, void* value, TimeNumbers& times) {
  const TimeRules& rules = time_rules_of(type);
  if (!rules.format().empty()) {
    if (const auto time = written_timestamp(text, rules, times)) return store_time(*time, type.kind, value);
    return Misreading{"is not a time of the format " + quoted_excerpt(rules.format()), rules.advice()};
  }
  if (is_instant(type.kind)) {
    if (const auto time = common_instant(text, type, times)) return store_time(*time, type.kind, value);
    if (times.doubt()) return Misreading{"is read as milliseconds since 1970", times.advice()};
    return Misreading{"is not a time like 2001-01-01T00:47:00Z or milliseconds since 1970", time_advice(text)};
  }
  const Result<void> exact = parse_logical(text, type, value);
  if (exact) return std::nullopt;
  if (const auto time = type.kind == Kind::Date ? common_date(text) : common_time_of_day(text)) return store_time(*time, type.kind, value);
  return Misreading{exact.error().message, "; give its format in .notation.formats if it has another"};
}

std::optional<Misreading> read_exact_decimal(std::string_view text, const ValueType& type, void* value) {
  const Result<Int128> units = parse_decimal(text, type.digits, type.notation != nullptr ? type.notation->rounding : Rounding::Refuse);
  if (units) {
    store_decimal(type, value, *units);
    return std::nullopt;
  }
  const bool can_round = static_cast<bool>(parse_decimal(text, type.digits, Rounding::HalfAwayFromZero));
  return Misreading{units.error().message, can_round ? "; to round, set .notation = {.rounding = Rounding::HalfAwayFromZero}" : ""};
}

std::optional<Misreading> read_enum(std::string_view text, const ValueType& type, void* value) {
  if (parse_symbol(text, type, value) || read_number_text(text, type.kind, value) == NumberFault::None) return std::nullopt;
  const auto is_alike = [&](const EnumSymbol& symbol) { return likeness(text, symbol.name) == Likeness::Alike; };
  if (std::ranges::count_if(type.symbols, is_alike) == 1) {
    store_symbol(type, value, *std::ranges::find_if(type.symbols, is_alike));
    return std::nullopt;
  }
  constexpr std::size_t kMostShown = 20;
  std::vector<std::string> names;
  for (const EnumSymbol& symbol : type.symbols.first(std::min(type.symbols.size(), kMostShown))) names.emplace_back(symbol.name);
  return Misreading{"is not one of " + joined(names, ", ") + (type.symbols.size() > kMostShown ? ", ..." : "")};
}

Spelling append_any_time(std::string& out, const ValueType& type, const void* value, TimeStyle style) {
  const TimeRules& rules = time_rules_of(type);
  const Timestamp time = load_time(type.kind, value);
  const Instant instant = as_instant(time);
  if (rules.format().empty() && is_instant(type.kind) && style == TimeStyle::Milliseconds) {
    append_decimal(
        out, instant.nanoseconds % kNanosOfMillisecond == 0 ? Scaled{time.event_time().ms, 0} : without_trailing_zeros({time.nanos(), 6}));
    return Spelling::Number;
  }
  if (type.notation == nullptr || (type.kind != Kind::Time && !TimeRules::can_write(instant))) {
    append_logical(out, type, value);
    return Spelling::Text;
  }
  // A format has as many digits in every row; ISO 8601 has those that are needed.
  int digits = type.kind == Kind::Time ? Instant::kMillisecondDigits : 9;
  if (rules.format().empty()) digits = instant.nanoseconds % kNanosOfMillisecond == 0 ? 3 : instant.nanoseconds % 1000 == 0 ? 6 : 9;
  rules.append(out, instant, digits);
  return rules.format() == "%s" ? Spelling::Number : Spelling::Text;
}

NumberFault read_number_exactly(std::string_view text, Kind kind, void* value) {
  if (!is_integer(kind) && !is_real(kind)) return NumberFault::Malformed;
  return visit_number(kind, [&]<class Number>(Number) { return read_number_as<Number>(text, value); });
}

}  // namespace

std::optional<Misreading> read_spelled(std::string_view text, const ValueType& type, void* value, TimeNumbers& times) {
  text = without_blanks(text);
  if (is_decimal(type.kind)) return read_exact_decimal(text, type, value);
  return type.symbols.empty() ? read_any_time(text, type, value, times) : read_enum(text, type, value);
}

Spelling append_spelled(std::string& out, const ValueType& type, const void* value, TimeStyle times) {
  if (is_decimal(type.kind)) {
    append_logical(out, type, value);
    return Spelling::Number;
  }
  if (type.symbols.empty()) return append_any_time(out, type, value, times);
  const auto symbol = symbol_of(type, value);
  if (symbol) out += *symbol;
  else append_integer(out, type.kind, value);
  return symbol ? Spelling::Text : Spelling::Number;
}

std::string time_advice(std::string_view text) {
  constexpr std::ptrdiff_t kFewestDigits = 4;  // of a date
  if (is_plain_number(text))
    return likely_unit(take_number<std::int64_t>(text).value_or(0)) == TimeUnit::Seconds ? std::string(kFractionAdvice) : "";
  const auto scan = scan_common_time(text);
  if (scan && scan->rest.empty() && !scan->time.offset_seconds) {
    if (!scan->time.region.empty() && !ZoneRules::named(scan->time.region))
      return "; " + ZoneRules::directory() + " has no zone " + quoted_excerpt(scan->time.region);
    WrittenTime local = scan->time;
    local.abbreviation = {};
    if (!scan->time.abbreviation.empty() && TimeRules().resolve(local))
      return "; set .notation.time_zone to the zone that " + quoted_excerpt(scan->time.abbreviation) + " belongs to";
  }
  if (std::ranges::count_if(text, ascii::is_digit) < kFewestDigits) return {};
  return "; for another format, set for example .notation = {.time_format = \"%d.%m.%Y %H:%M\"}";
}

NumberFault read_number_text(std::string_view text, Kind kind, void* value) {
  const NumberFault fault = read_number_exactly(text, kind, value);
  return fault == NumberFault::Malformed ? read_number_exactly(as_usual(text, kind), kind, value) : fault;
}

std::string as_usual(std::string_view text, Kind kind) {
  constexpr std::size_t kThousands = 3;  // digits: 1.000 may be a thousand
  text = without_blanks(text);
  if (kind == Kind::Bool) return ascii::lowercase(text);
  if (kind == Kind::Time) return std::string(text);
  if (text.starts_with('+') && !text.starts_with("+-")) text.remove_prefix(1);
  if (const std::size_t point = text.find('.'); is_integer(kind) && point != 0 && point != std::string_view::npos) {
    const std::string_view fraction = text.substr(point + 1);
    if (fraction.size() != kThousands && fraction.find_first_not_of('0') == std::string_view::npos) text = text.substr(0, point);
  }
  return std::string(text);
}

std::string_view without_blanks(std::string_view text) { return ascii::trimmed(text); }

}  // namespace weir
