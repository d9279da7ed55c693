// A schema has its sorts of plain values, and a record has its own. These functions convert between them for all formats, by one rule: a
// value is kept exactly or is refused. The exceptions are floating-point numbers, which are rounded once, and times that are read into
// milliseconds, which are rounded down.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include <weir/connectors/format.hpp>
#include <weir/connectors/time_numbers.hpp>
#include <weir/record/value_type.hpp>

namespace weir {

inline constexpr std::int64_t kNanosPerMs = 1'000'000;
inline constexpr std::int64_t kNanosPerSecond = 1'000'000'000;
inline constexpr std::int64_t kNanosPerDay = 86'400 * kNanosPerSecond;

/// Where a value goes. Without a type it is passed over.
struct ValueSlot {
  const ValueType* type = nullptr;
  void* value = nullptr;

  bool is(Kind kind) const { return type != nullptr && type->kind == kind; }
  ValueSlot part(std::size_t index) const { return {type->parts[index].type, type->parts[index].of(value)}; }
  /// Adds an element to a container, and has `fill(ValueSlot)` give it its value.
  template <class Fill>
  void add(Fill fill) const {
    if (type == nullptr) return fill(ValueSlot{});
    type->add(value, [&](void* element) {
      fill(ValueSlot{type->element, element});
      return true;
    });
  }
};

// Reading. Each takes a slot with a type. It returns false if that type holds no such values, and throws Failure if only not this one.

bool put_flag(bool flag, ValueSlot to);
bool put_integer(Int128 number, ValueSlot to);
bool put_real(double number, ValueSlot to);
bool put_decimal(Scaled number, ValueSlot to);
/// The units are big-endian, in two's complement, and of any length.
bool put_decimal(std::string_view units, std::int64_t scale, ValueSlot to);
/// Also the texts of times, decimals and symbols.
bool put_text(std::string_view text, ValueSlot to);
bool put_bytes(std::string_view bytes, ValueSlot to);
/// Nanoseconds since 1970.
bool put_instant(Int128 nanos, ValueSlot to);
/// A length of time, or the time since midnight.
bool put_span(Int128 nanos, ValueSlot to);

/// Reads integers whose schema gives them no unit. One thread.
class BareIntegers {
 public:
  explicit BareIntegers(std::optional<TimeUnit> unit) : unit_(unit), times_(unit) {}

  /// As put_integer(), but also into times, in the source's unit, into durations, as milliseconds, and into dates, as days.
  bool put(Int128 number, ValueSlot to);
  /// About a time that seems to be in another unit.
  std::string take_warning() { return std::exchange(warning_, {}); }

 private:
  Int128 instant_of(std::int64_t number);

  std::optional<TimeUnit> unit_;
  TimeNumbers times_;
  std::string warning_;
};

// Writing.

enum class ValueSort : std::uint8_t { Flag, Integer, Real, Decimal, Text, Bytes, Symbol, Instant, Day, Span, Other };

ValueSort sort_of(const ValueType& type);
/// Whether values of the type can be written as that sort. The functions below take only such types, and throw PermanentFailure for a
/// value that does not fit.
bool converts_to(ValueSort sort, const ValueType& type);

/// Times and durations count milliseconds, dates days.
Int128 integer_of(const ValueType& type, const void* value);
double real_of(const ValueType& type, const void* value);
float float_of(const ValueType& type, const void* value);
Int128 decimal_of(const ValueType& type, const void* value, DecimalType digits);
/// With the scale that the value has.
Scaled decimal_of(const ValueType& type, const void* value);
/// These two may use `room` for the result. A text is UTF-8; an enum gives its symbol.
std::string_view text_of(const ValueType& type, const void* value, std::string& room);
std::string_view bytes_of(const ValueType& type, const void* value, std::string& room);
/// A timestamp, date or duration as a count of units of the given number of nanoseconds.
Int128 ticks_of(const ValueType& type, const void* value, std::int64_t unit_nanos);

/// `what` names the schema's type for the message.
[[noreturn]] void refuse_integer(Int128 number, std::string_view what);
template <class Number>
Number narrowed(Int128 number, std::string_view what) {
  if (static_cast<Number>(number) != number) refuse_integer(number, what);
  return static_cast<Number>(number);
}

/// Between 16 bytes and "123e4567-e89b-12d3-a456-426614174000".
std::string uuid_text(std::string_view bytes);
std::optional<std::string> uuid_bytes(std::string_view text);

}  // namespace weir
