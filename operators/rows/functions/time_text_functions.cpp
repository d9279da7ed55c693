#include <algorithm>
#include <array>
#include <cmath>
#include <limits>

#include <weir/rows/calendar.hpp>
#include <weir/rows/calls.hpp>
#include <weir/rows/column_loops.hpp>
#include <weir/rows/date_parser.hpp>
#include <weir/rows/function_families.hpp>
#include <weir/rows/prepared.hpp>

namespace weir::rows {

namespace {
namespace of_time_texts {

using namespace family;
using enum TypeId;
using Dialect = DatePattern::Dialect;

constexpr std::string_view kDefaultPattern = "yyyy-MM-dd HH:mm:ss";

/// TO_TIMESTAMP_LTZ gives NULL outside the years 0 to 9999.
constexpr std::int64_t kFirstInstantMs = days_of({.year = 0}) * kMsPerDay;
constexpr std::int64_t kLastInstantMs = days_of({.year = 10000}) * kMsPerDay - 1;

/// Formats times by a pattern. Rows mostly arrive in time order, so the latest string is cached for the range of times that it represents.
class TimeWriter {
 public:
  TimeWriter(std::string_view pattern, Dialect dialect) : pattern_(pattern, dialect) {
    if (dialect == Dialect::Formatter && !pattern_.format(buffer_, TimestampValue()))
      throw ValueError("DATE_FORMAT cannot format a time zone, but the pattern '" + pattern_.text() + "' contains one");
  }

  Text write(TimestampValue local) {
    if (local.ms < first_ms_ || local.ms > last_ms_) [[unlikely]]
      renew(local);
    return text_;
  }

  Text write(std::int64_t instant_ms, ZoneClock& clock) {
    if (pattern_.grain_ms() > 0) return write({clock.to_local(instant_ms)});
    buffer_.clear();
    pattern_.format(buffer_, {instant_ms}, clock.zone());
    return buffer_;
  }

 private:
  void renew(TimestampValue local) {
    buffer_.clear();
    pattern_.format(buffer_, local);
    text_ = buffer_;
    if (pattern_.grain_ms() == 0) return;
    const bool is_in_range = local.ms >= kFirstInstantMs && local.ms <= kLastInstantMs;
    first_ms_ = is_in_range ? local.ms - floor_mod(local.ms, pattern_.grain_ms()) : local.ms;
    last_ms_ = is_in_range ? first_ms_ + pattern_.grain_ms() - 1 : local.ms;
  }

  DatePattern pattern_;
  std::string buffer_;
  Text text_;
  std::int64_t first_ms_ = 0;  // the earliest time that formats as text_
  std::int64_t last_ms_ = -1;
};

template <class T, Dialect Kind>
Prepared<T> prepared(const Expression& call, std::size_t argument) {
  return Prepared<T>(call, argument, [](std::string_view pattern) { return T(pattern, Kind); });
}

Expression bind_date_format(Call& call) {
  call.count(2, 2).take(1, VarChar);
  if (call.type(0).is_text()) return or_null(call, VarChar);
  call.take(0, Timestamp);
  // Digits below the millisecond cost a division of 128 bits, and few patterns show them.
  const std::string_view pattern = call[1].is_constant() && !call[1].is_null() ? call.word(1) : "n";
  const bool shows_nanos = pattern.find("SSSS") != std::string_view::npos || pattern.find_first_of("nN") != std::string_view::npos;
  const int precision = shows_nanos ? call.type(0).precision : std::min(call.type(0).precision, kMillisPrecision);
  return or_null(call.cast(0, DataType::of(Timestamp, precision)), VarChar);
}

KernelPtr date_format_kernel(const Expression& call) {
  const Storage storage = call.argument(0).type().storage();
  if (storage == Storage::Text) {
    return each_row<Text, Text, Text>([parser = DateParser(kDefaultPattern, Dialect::Simple),
                                       writers = prepared<TimeWriter, Dialect::Simple>(call, 1),
                                       utc = ZoneClock()](const Text& text, const Text& pattern) mutable {
      const std::optional<ParsedDate> date = parser.parse(text);
      return date ? std::optional(writers[pattern].write(date->local.ms, utc)) : std::nullopt;
    });
  }
  auto prepared_writers = prepared<TimeWriter, Dialect::Formatter>(call, 1);
  if (storage == Storage::Int128) {
    return each_row<Text, Int128, Text>([writers = std::move(prepared_writers)](Int128 nanos, const Text& pattern) mutable {
      return writers[pattern].write(TimestampValue::of_nanos(nanos));
    });
  }
  return each_row<Text, std::int64_t, Text>(
      [writers = std::move(prepared_writers)](std::int64_t ms, const Text& pattern) mutable { return writers[pattern].write({ms}); });
}

Expression bind_from_unixtime(Call& call) { return or_null(default_text(call.takes({BigInt, VarChar}, 1), 1, kDefaultPattern), VarChar); }

KernelPtr from_unixtime_kernel(const Expression& call) {
  const auto tried_writer = [zone = call.session().zone](std::string_view pattern) {
    TimeWriter writer(pattern, Dialect::Simple);
    ZoneClock clock(zone);
    writer.write(kLastInstantMs, clock);  // rejects `z` for a zone without an abbreviation before any row arrives
    return writer;
  };
  return each_row<Text, std::int64_t, Text>([writers = Prepared<TimeWriter>(call, 1, tried_writer), clock = ZoneClock(call.session().zone)](
                                                std::int64_t seconds, const Text& pattern) mutable {
    return writers[pattern].write(static_cast<std::int64_t>(static_cast<std::uint64_t>(seconds) * kMsPerSecond), clock);
  });
}

std::int64_t instant_of(const ParsedDate& date, const TimeZone& zone) {
  return date.offset_ms ? date.local.ms - *date.offset_ms : zone.to_later_instant(date.local.ms);
}

Expression bind_unix_timestamp(Call& call) {
  if (call.takes({VarChar, VarChar}, 2).size() > 0) return default_text(call, 1, kDefaultPattern).returns(BigInt);
  return make_call("EXTRACT", {text_of("EPOCH"), make_call("NOW", {}, call.session())}, Session());
}

KernelPtr unix_timestamp_kernel(const Expression& call) {
  return each_row<std::int64_t, Text, Text>([parsers = prepared<DateParser, Dialect::Simple>(call, 1), zone = call.session().zone](
                                                const Text& text, const Text& pattern) mutable {
    const std::optional<ParsedDate> date = parsers[pattern].parse(text, &zone);
    return date ? instant_of(*date, zone) / kMsPerSecond : std::numeric_limits<std::int64_t>::min();
  });
}

KernelPtr convert_kernel(const Expression& call) {
  const auto clock_named = [](std::string_view name) { return ZoneClock(TimeZone::named_or_utc(name)); };
  return each_row<Text, Text, Text, Text>(
      [parser = DateParser(kDefaultPattern, Dialect::Simple), writer = TimeWriter(kDefaultPattern, Dialect::Simple),
       sources = Prepared<ZoneClock>(call, 1, clock_named),
       targets = Prepared<ZoneClock>(call, 2, clock_named)](const Text& text, const Text& from, const Text& to) mutable {
        const std::optional<ParsedDate> date = parser.parse(text);
        return date ? std::optional(writer.write(instant_of(*date, sources[from].zone()), targets[to])) : std::nullopt;
      });
}

std::optional<std::int32_t> date_of_text(std::string_view text) { return date_from(text); }

KernelPtr to_date_kernel(const Expression& call) {
  if (call.arguments().size() == 1) return kernel_calling(&date_of_text);
  return each_row<std::int32_t, Text, Text>(
      [parsers = prepared<DateParser, Dialect::Simple>(call, 1)](const Text& text, const Text& pattern) mutable {
        const std::optional<ParsedDate> date = parsers[pattern].parse(text);
        return date ? std::optional(static_cast<std::int32_t>(floor_div(instant_of(*date, TimeZone()), kMsPerDay))) : std::nullopt;
      });
}

/// A zone in the text is read and ignored.
std::optional<TimestampValue> local_time_of(std::string_view text, const DateParser& parser) {
  const std::optional<ParsedDate> date = parser.parse(text);
  return date ? date->local : parse_as_jdbc(text);
}

std::optional<std::int64_t> ms_of(const std::optional<TimestampValue>& timestamp) {
  return timestamp ? std::optional(timestamp->ms) : std::nullopt;
}
std::optional<std::int64_t> timestamp_of_text(std::string_view text) { return ms_of(timestamp_from(text)); }

Expression bind_to_timestamp(Call& call) {
  return call.takes({VarChar, VarChar}, 1).returns_exactly(DataType::of(Timestamp, kMillisPrecision).or_null());
}

KernelPtr to_timestamp_kernel(const Expression& call) {
  if (call.arguments().size() == 1) return kernel_calling(&timestamp_of_text);
  return each_row<std::int64_t, Text, Text>(
      [parsers = prepared<DateParser, Dialect::Formatter>(call, 1)](const Text& text, const Text& pattern) mutable {
        return ms_of(local_time_of(text, parsers[pattern]));
      });
}

Expression bind_to_instant(Call& call) {
  std::int64_t precision = 0;
  if (call.count(1, 3).type(0).is_text()) {
    if (call.takes({VarChar, VarChar, VarChar}, 2).size() > 1) default_text(call, 2, "UTC");
    if (call.size() > 1 && call[1].is_constant() && !call[1].is_null()) {
      for (std::string run = "S"; call.word(1).find(run) != std::string_view::npos && precision < 9; run += 'S') ++precision;
    }
  } else {
    if (call.type(0).id == Decimal) call.cast(0, DataType::of(BigInt));
    default_integer(call.takes({call.type(0).is_real() ? Double : BigInt, BigInt}, 1), 1, kMillisPrecision);
    if (call[1].is_constant() && !call[1].is_null()) precision = static_cast<std::int64_t>(call[1].value().integer());
    if (precision < 0 || precision > 9) call.refuse("TO_TIMESTAMP_LTZ takes a precision from 0 to 9, not " + std::to_string(precision));
  }
  return call.returns_exactly(DataType::of(TimestampLtz, std::max(static_cast<int>(precision), kMillisPrecision)).or_null());
}

void push_instant(Vector& out, TimestampValue instant, int precision) {
  if (precision <= kMillisPrecision) return out.push(instant.ms);
  out.push(instant.all_nanos() - instant.nanos % static_cast<std::int32_t>(units_of_one(9 - precision)));
}

Vector instants_of_numbers(const Operands& in) {
  const bool is_real = in[0].vector().storage() == Storage::Double;
  const int result_precision = in.call().type().precision;
  return built_by_row(in, [&](Vector& out, std::size_t row) {
    const std::int64_t precision = in.entries<std::int64_t>(1)[row];
    if (precision < 0 || precision > 9) throw ValueError("the precision must be from 0 to 9");
    const std::int64_t unit = static_cast<std::int64_t>(units_of_one(9 - static_cast<int>(precision)));
    Int128 nanos = 0;
    if (is_real) {
      const double product = in.entries<double>(0)[row] * static_cast<double>(unit);
      if (!(std::abs(product) < 1e24)) return out.push_null();
      nanos = static_cast<Int128>(product);
    } else {
      nanos = Int128{in.entries<std::int64_t>(0)[row]} * unit;
    }
    if (nanos < TimestampValue{kFirstInstantMs}.all_nanos() || nanos >= TimestampValue{kLastInstantMs + 1}.all_nanos())
      return out.push_null();
    push_instant(out, TimestampValue::of_nanos(nanos), result_precision);
  });
}

/// Whatever the session's zone is, a text without a third argument is read in UTC.
class InstantsOfTexts final : public Kernel {
 public:
  explicit InstantsOfTexts(const Expression& call)
      : parsers_(prepared<DateParser, Dialect::Formatter>(call, 1)), clocks_(call, 2, [](std::string_view name) {
          const std::optional<TimeZone> zone = TimeZone::named(name);
          if (!zone) throw ValueError("there is no time zone '" + std::string(name) + "'");
          return ZoneClock(*zone);
        }) {}

  Vector run(const Operands& in) override {
    return built_by_row(in, [&](Vector& out, std::size_t row) {
      const Text& text = in.entries<Text>(0)[row];
      std::optional<TimestampValue> time = in.count() == 1 ? timestamp_from(text) : local_time_of(text, parsers_[in.entries<Text>(1)[row]]);
      if (!time && in.count() == 1) throw ValueError("the string is not a valid timestamp");
      if (!time) return out.push_null();
      if (in.count() > 1) time->ms = clocks_[in.entries<Text>(2)[row]].to_instant(time->ms);
      push_instant(out, *time, in.call().type().precision);
    });
  }

 private:
  Prepared<DateParser> parsers_;
  Prepared<ZoneClock> clocks_;
};

KernelPtr to_instant_kernel(const Expression& call) {
  if (call.argument(0).type().is_text()) return std::make_unique<InstantsOfTexts>(call);
  const Expression& precision = call.argument(1);
  const Int128 digits = precision.is_constant() && !precision.is_null() ? precision.value().integer() : -1;
  if (call.argument(0).type().id == Double || (digits != 0 && digits != kMillisPrecision)) return kernel_of(&instants_of_numbers);
  const std::int64_t unit = digits == 0 ? kMsPerSecond : 1;
  return each_row<std::int64_t, std::int64_t>([unit, first = kFirstInstantMs / unit, last = kLastInstantMs / unit](std::int64_t count) {
    return count >= first && count <= last ? std::optional(count * unit) : std::nullopt;
  });
}

constexpr std::array kFunctions{
    Function{"DATE_FORMAT", &bind_date_format, &date_format_kernel},
    Function{"FROM_UNIXTIME", &bind_from_unixtime, &from_unixtime_kernel},
    Function{"UNIX_TIMESTAMP", &bind_unix_timestamp, &unix_timestamp_kernel},
    Function{"CONVERT_TZ", &may_give<VarChar, VarChar, VarChar, VarChar>, &convert_kernel},
    Function{"TO_DATE", [](Call& call) { return or_null(call.takes({VarChar, VarChar}, 1), TypeId::Date); }, &to_date_kernel},
    Function{"TO_TIMESTAMP", &bind_to_timestamp, &to_timestamp_kernel},
    Function{"TO_TIMESTAMP_LTZ", &bind_to_instant, &to_instant_kernel},
};

}  // namespace of_time_texts
}  // namespace

std::span<const Function> time_text_functions() { return of_time_texts::kFunctions; }

}  // namespace weir::rows
