#include <weir/registry/plain_values.hpp>

#include <algorithm>
#include <charconv>
#include <cmath>

#include <weir/base/hex.hpp>
#include <weir/base/text.hpp>
#include <weir/connectors/connector_terms.hpp>
#include <weir/connectors/json_writing.hpp>
#include <weir/connectors/number_kinds.hpp>
#include <weir/connectors/value_texts.hpp>
#include <weir/encoding/text_scan.hpp>
#include <weir/record/logical_value.hpp>
#include <weir/registry/field_matching.hpp>

namespace weir {
namespace {

constexpr std::size_t kMostDecimalBytes = 256;     // their digits take quadratic time
constexpr std::int64_t kMostScale = 1'000;         // each place is a byte of text
constexpr std::int64_t kMostBareDays = 3'000'000;  // beyond the year 9999; larger numbers are the digits of a date, or seconds

bool is_byte_list(const ValueType& type) {
  return type.kind == Kind::List && (type.element->kind == Kind::UInt8 || type.element->kind == Kind::Int8);
}

std::string digits_of(Scaled number) {
  std::string text;
  append_decimal(text, number);
  return text;
}

/// Throws PermanentFailure where a finite number would become an infinite one.
float rounded_to_float(double number) {
  constexpr double kFirstBeyond = 0x1.ffffffp127;  // half a step above the largest float
  if (std::abs(number) < kFirstBeyond || !std::isfinite(number)) return static_cast<float>(number);
  std::string digits;
  detail::append_number(digits, number);
  throw PermanentFailure(digits + " does not fit a float");
}

Int128 floor_of(Int128 number, std::int64_t unit) { return number / unit - (number % unit < 0 ? 1 : 0); }

template <class Number>
bool put_narrowed(Int128 number, ValueSlot to) {
  if (static_cast<Number>(number) != number) throw Failure(digits_of({number}) + " does not fit " + std::string(name_of(to.type->kind)));
  store(to.value, static_cast<Number>(number));
  return true;
}

template <class Real>
bool put_parsed_real(std::string_view digits, ValueSlot to) {
  Real number = 0;
  if (std::from_chars(digits.data(), digits.data() + digits.size(), number).ec != std::errc())
    throw Failure(quoted_excerpt(digits) + " does not fit " + std::string(name_of(to.type->kind)));
  store(to.value, number);
  return true;
}

bool put_units(const Result<Int128>& units, const std::string& digits, ValueSlot to) {
  if (!units) throw Failure(quoted_excerpt(digits) + " " + units.error().message);
  if (is_integer(to.type->kind)) return put_integer(*units, to);
  store_decimal(*to.type, to.value, *units);
  return true;
}

DecimalType room_of(const ValueType& type) { return is_decimal(type.kind) ? type.digits : DecimalType{kMaxPrecision, 0}; }

Rounding rounding_of(const ValueType& type) { return type.notation != nullptr ? type.notation->rounding : Rounding::Refuse; }

bool put_digits(const std::string& digits, ValueSlot to) {
  if (to.is(Kind::Float64)) return put_parsed_real<double>(digits, to);
  if (to.is(Kind::Float32)) return put_parsed_real<float>(digits, to);
  if (to.is(Kind::Text)) return put_text(digits, to);
  if (!is_integer(to.type->kind) && !is_decimal(to.type->kind)) return false;
  return put_units(parse_decimal(digits, room_of(*to.type), rounding_of(*to.type)), digits, to);
}

std::string digits_of_long(std::string_view units, std::int64_t scale) {
  const bool negative = !units.empty() && (units.front() & 0x80) != 0;
  std::string digits;  // the least first
  const auto multiply_add = [&](int factor, int carry) {
    for (std::size_t i = 0; i < digits.size() || carry > 0; ++i, carry /= 10) {
      if (i == digits.size()) digits += '0';
      carry += (digits[i] - '0') * factor;
      digits[i] = static_cast<char>('0' + carry % 10);
    }
  };
  for (const char byte : units) multiply_add(256, static_cast<unsigned char>(negative ? ~byte : byte));
  if (negative) multiply_add(1, 1);
  if (scale < 0 && !digits.empty()) digits.insert(0, static_cast<std::size_t>(-scale), '0');
  const auto behind = static_cast<std::size_t>(std::max<std::int64_t>(scale, 0));
  digits.resize(std::max(digits.size(), behind + 1), '0');
  if (behind > 0) digits.insert(behind, ".");
  if (negative) digits += '-';
  return {digits.rbegin(), digits.rend()};
}

Int128 nanos_of(const ValueType& type, const void* value) {
  switch (type.kind) {
    case Kind::Timestamp: return static_cast<const Timestamp*>(value)->nanos();
    case Kind::Date: return Int128{load<std::int32_t>(value)} * kNanosPerDay;
    case Kind::TimeOfDay: return load<std::int64_t>(value);
    default: return Int128{load<std::int64_t>(value)} * kNanosPerMs;
  }
}

}  // namespace

bool put_flag(bool flag, ValueSlot to) {
  if (to.is(Kind::Bool)) store(to.value, flag);
  return to.is(Kind::Bool);
}

bool put_integer(Int128 number, ValueSlot to) {
  if (is_integer(to.type->kind))
    return visit_integer(to.type->kind, [&]<class Number>(Number) { return put_narrowed<Number>(number, to); });
  return is_decimal(to.type->kind) ? put_decimal({number}, to) : put_real(static_cast<double>(number), to);
}

bool put_real(double number, ValueSlot to) {
  if (to.is(Kind::Float64)) store(to.value, number);
  if (to.is(Kind::Float32)) store(to.value, rounded_to_float(number));
  if (!is_decimal(to.type->kind)) return is_real(to.type->kind);
  const Result<Int128> units = decimal_from_double(number, to.type->digits, Rounding::HalfAwayFromZero);
  return put_units(units, units ? "" : std::to_string(number), to);
}

bool put_decimal(Scaled number, ValueSlot to) {
  if (to.is(Kind::Float64)) return put_real(decimal_to_double(number), to);
  if (!is_integer(to.type->kind) && !is_decimal(to.type->kind)) return put_digits(digits_of(number), to);
  const Result<Int128> units = rescale(number, room_of(*to.type), rounding_of(*to.type));
  return put_units(units, units ? "" : digits_of(number), to);
}

bool put_decimal(std::string_view units, std::int64_t scale, ValueSlot to) {
  if (units.size() > kMostDecimalBytes || scale < -kMostScale || scale > kMostScale) throw Failure("a decimal has too many digits");
  if (units.empty() || units.size() > sizeof(Int128) || scale < 0 || scale > kMaxPrecision)
    return put_digits(digits_of_long(units, scale), to);
  return put_decimal({*from_big_endian(units), static_cast<int>(scale)}, to);
}

bool put_text(std::string_view text, ValueSlot to) {
  const ValueType& type = *to.type;
  if (type.kind == Kind::Text) {
    type.set_text(to.value, text);
  } else if (type.kind == Kind::Time) {
    const auto time = parse_event_time(text);
    if (!time) throw Failure(quoted_excerpt(text) + " is not a time");
    store(to.value, time->ms);
  } else if (is_decimal(type.kind)) {
    put_digits(std::string(text), to);
  } else if (is_logical(type.kind)) {
    if (const auto parsed = parse_logical(text, type, to.value); !parsed)
      throw Failure(quoted_excerpt(text) + " " + parsed.error().message);
  } else if (!type.symbols.empty()) {
    const EnumSymbol* symbol = symbol_named(text, type);
    if (symbol == nullptr) throw Failure(std::string(type.enum_name) + " has no symbol " + quoted_excerpt(text));
    store_symbol(type, to.value, *symbol);
  } else {
    return false;
  }
  return true;
}

bool put_bytes(std::string_view bytes, ValueSlot to) {
  if (!is_byte_list(*to.type)) return put_text(bytes, to);
  to.type->clear(to.value);
  for (const char byte : bytes) to.add([&](ValueSlot element) { store(element.value, byte); });
  return true;
}

bool put_instant(Int128 nanos, ValueSlot to) {
  if (to.is(Kind::Time)) return put_narrowed<std::int64_t>(floor_of(nanos, kNanosPerMs), to);
  if (to.is(Kind::Date)) {
    if (nanos % kNanosPerDay != 0) throw Failure(to_text(Timestamp::from_nanos(nanos)) + " is not a whole date");
    return put_narrowed<std::int32_t>(nanos / kNanosPerDay, to);
  }
  if (!to.is(Kind::Timestamp)) return false;
  const Timestamp time = Timestamp::from_nanos(nanos);
  if (time.nanos() != nanos) throw Failure("the time is out of range for a timestamp");
  *static_cast<Timestamp*>(to.value) = time;
  return true;
}

bool put_span(Int128 nanos, ValueSlot to) {
  if (to.is(Kind::Duration) || to.is(Kind::Time)) return put_narrowed<std::int64_t>(floor_of(nanos, kNanosPerMs), to);
  if (!to.is(Kind::TimeOfDay)) return false;
  if (nanos < 0 || nanos > kNanosPerDay) throw Failure(digits_of({nanos, 9}) + " seconds are not a valid time of day");
  return put_narrowed<std::int64_t>(nanos, to);
}

bool BareIntegers::put(Int128 number, ValueSlot to) {
  if (to.is(Kind::Duration)) return put_span(number * kNanosPerMs, to);
  if (!to.is(Kind::Time) && !to.is(Kind::Timestamp) && !to.is(Kind::Date)) return put_integer(number, to);
  if (to.is(Kind::Date) && number > -kMostBareDays && number < kMostBareDays) return put_narrowed<std::int32_t>(number, to);
  if (number > INT64_MAX || (to.is(Kind::Date) && !unit_))
    throw Failure(digits_of({number}) + " is not a time in " + term::kTimeUnit.text(), term::kTimeUnit);
  return put_instant(instant_of(static_cast<std::int64_t>(number)), to);
}

Int128 BareIntegers::instant_of(std::int64_t number) {
  if (unit_ == TimeUnit::Nanoseconds) return number;
  if (unit_ == TimeUnit::Microseconds) return Int128{number} * 1'000;
  std::optional<EventTime> time = times_.read(number);
  if (const auto likely = time ? std::nullopt : times_.doubt()) {
    warning_ = "the time " + std::to_string(number) + " has no unit in its schema, and is read as milliseconds" + unit_advice(*likely);
    times_.settle();
    time = EventTime{number};
  }
  if (!time) throw Failure(std::to_string(number) + " is not a time in " + term::kTimeUnit.text(), term::kTimeUnit);
  return Int128{time->ms} * kNanosPerMs;
}

ValueSort sort_of(const ValueType& type) {
  if (!type.symbols.empty()) return ValueSort::Symbol;
  if (is_integer(type.kind)) return ValueSort::Integer;
  if (is_real(type.kind)) return ValueSort::Real;
  if (is_decimal(type.kind)) return ValueSort::Decimal;
  if (is_byte_list(type)) return ValueSort::Bytes;
  switch (type.kind) {
    case Kind::Bool: return ValueSort::Flag;
    case Kind::Text: return ValueSort::Text;
    case Kind::Time:
    case Kind::Timestamp: return ValueSort::Instant;
    case Kind::Date: return ValueSort::Day;
    case Kind::Duration:
    case Kind::TimeOfDay: return ValueSort::Span;
    default: return ValueSort::Other;
  }
}

bool converts_to(ValueSort sort, const ValueType& type) {
  using enum ValueSort;
  const ValueSort own = sort_of(type);
  switch (sort) {
    case Integer: return is_integer(type.kind) || own == Decimal || own == Instant || own == Day || type.kind == Kind::Duration;
    case Real: return own == Real || own == Integer || own == Decimal;
    case Decimal: return own == Decimal || own == Integer || own == Real || own == Text;
    case Text: return own == Text || own == Symbol || own == Instant || is_logical(type.kind);
    case Bytes:
    case Symbol: return own == sort || own == Text;
    case Instant:
    case Day: return own == Instant || own == Day;
    case Flag:
    case Span: return own == sort;
    case Other: break;
  }
  return false;
}

Int128 integer_of(const ValueType& type, const void* value) {
  if (is_integer(type.kind)) return visit_integer(type.kind, [&]<class Number>(Number) { return Int128{load<Number>(value)}; });
  if (is_decimal(type.kind)) return decimal_of(type, value, {kMaxPrecision, 0});
  if (type.kind == Kind::Timestamp) return ticks_of(type, value, kNanosPerMs);
  return type.kind == Kind::Date ? load<std::int32_t>(value) : load<std::int64_t>(value);
}

double real_of(const ValueType& type, const void* value) {
  if (type.kind == Kind::Float64) return load<double>(value);
  if (type.kind == Kind::Float32) return load<float>(value);
  return is_decimal(type.kind) ? decimal_to_double(load_decimal(type, value)) : static_cast<double>(integer_of(type, value));
}

float float_of(const ValueType& type, const void* value) { return rounded_to_float(real_of(type, value)); }

Int128 decimal_of(const ValueType& type, const void* value, DecimalType digits) {
  const auto checked = [&](const Result<Int128>& units) {
    if (units) return *units;
    std::string shown;
    append_json(shown, type, value, TimeStyle::Iso);
    throw PermanentFailure(quoted_excerpt(shown) + " " + units.error().message);
  };
  if (type.kind == Kind::Text) return checked(parse_decimal(type.text(value), digits, Rounding::Refuse));
  if (!is_real(type.kind)) return checked(rescale(decimal_of(type, value), digits, Rounding::Refuse));
  std::string shortest;
  if (type.kind == Kind::Float32) detail::append_number(shortest, load<float>(value));
  else detail::append_number(shortest, load<double>(value));
  return checked(parse_decimal(shortest, digits, Rounding::HalfAwayFromZero));
}

Scaled decimal_of(const ValueType& type, const void* value) {
  if (is_decimal(type.kind)) return load_decimal(type, value);
  if (is_integer(type.kind)) return {integer_of(type, value)};
  constexpr int kFreeScale = 18;  // leaves 20 digits before the point
  return without_trailing_zeros({decimal_of(type, value, {kMaxPrecision, kFreeScale}), kFreeScale});
}

std::string_view text_of(const ValueType& type, const void* value, std::string& room) {
  if (type.kind == Kind::Text) {
    const std::string_view text = type.text(value);
    if (!is_utf8(text)) throw PermanentFailure("a string must be UTF-8, unlike " + quoted_excerpt(text));
    return text;
  }
  if (!type.symbols.empty()) {
    if (const auto symbol = symbol_of(type, value)) return *symbol;
    throw PermanentFailure(std::string(type.enum_name) + " has no symbol for " + digits_of({integer_of(type, value)}));
  }
  room.clear();
  if (type.kind == Kind::Time) append_text(room, *static_cast<const EventTime*>(value));
  else append_logical(room, type, value);
  return room;
}

std::string_view bytes_of(const ValueType& type, const void* value, std::string& room) {
  if (type.kind == Kind::Text) return type.text(value);
  room.clear();
  type.each(value, [&](const void* byte) { room += load<char>(byte); });
  return room;
}

Int128 ticks_of(const ValueType& type, const void* value, std::int64_t unit_nanos) {
  if (unit_nanos == kNanosPerMs && !is_logical(type.kind)) return load<std::int64_t>(value);
  const Int128 nanos = nanos_of(type, value);
  if (nanos % unit_nanos == 0) return nanos / unit_nanos;
  std::string shown;
  append_json(shown, type, value, TimeStyle::Iso);
  throw PermanentFailure("the schema has no room for all digits of " + shown);
}

void refuse_integer(Int128 number, std::string_view what) {
  throw PermanentFailure(std::string(what) + " cannot hold " + digits_of({number}));
}

std::string uuid_text(std::string_view bytes) {
  std::string text;
  for (std::size_t i = 0; i < bytes.size(); ++i) {
    if (i == 4 || i == 6 || i == 8 || i == 10) text += '-';
    append_hex(text, bytes[i]);
  }
  return text;
}

std::optional<std::string> uuid_bytes(std::string_view text) {
  constexpr std::size_t kUuidLetters = 36;
  if (text.size() != kUuidLetters) return std::nullopt;
  std::string digits(text);
  for (const std::size_t dash : {23U, 18U, 13U, 8U}) {
    if (digits[dash] != '-') return std::nullopt;
    digits.erase(dash, 1);
  }
  return parse_hex(digits);
}

}  // namespace weir
