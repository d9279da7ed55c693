// The types of std::chrono as fields of records; see conversion.hpp.
//
//   durations of whole milliseconds     Duration                  time points of whole days; year_month_day   Date
//   finer durations                     nanoseconds, as int64     time points of whole milliseconds           EventTime
//   floating-point durations            their count               finer time points                           Timestamp
//
// Time points are those of the system clock, since other clocks have no meaning in another process. Integers are never rounded: a value
// that does not fit throws PermanentFailure. Only min() and max(), which serve as sentinels, map to the limits of the other type.
#pragma once

#include <chrono>
#include <limits>

#include <weir/record/calendar.hpp>
#include <weir/record/conversion.hpp>

namespace weir {
namespace detail {

struct TickScale {
  std::int64_t nanos_per_tick;
  Int128 least;
  Int128 most;
};
Int128 convert_ticks(Int128 ticks, const TickScale& from, const TickScale& to);

template <class D>
inline constexpr TickScale kScaleOf{std::chrono::nanoseconds(D(1)).count(), D::min().count(), D::max().count()};
inline constexpr TickScale kTimestampScale{1, Timestamp(EventTime::min()).nanos(), Timestamp(EventTime::max()).nanos()};

template <class To, class From>
To exact_duration(From length) {
  return To(static_cast<To::rep>(convert_ticks(length.count(), kScaleOf<From>, kScaleOf<To>)));
}

}  // namespace detail

template <std::integral Count, class Period>
  requires(!std::same_as<std::chrono::duration<Count, Period>, Duration>)
struct Conversion<std::chrono::duration<Count, Period>> {
  using Length = std::chrono::duration<Count, Period>;
  static constexpr bool kIsCoarse = std::is_convertible_v<Length, Duration>;
  using Encoding = std::conditional_t<kIsCoarse, Duration, std::int64_t>;
  using Unit = std::conditional_t<kIsCoarse, Duration, std::chrono::nanoseconds>;

  static Encoding encode(Length length) { return Encoding(detail::exact_duration<Unit>(length).count()); }
  static Length decode(Encoding encoded) { return detail::exact_duration<Length>(Unit(encoded)); }
};

template <std::floating_point Count, class Period>
struct Conversion<std::chrono::duration<Count, Period>> {
  static Count encode(std::chrono::duration<Count, Period> length) { return length.count(); }
  static auto decode(Count count) { return std::chrono::duration<Count, Period>(count); }
};

template <std::integral Count, class Period>
struct Conversion<std::chrono::sys_time<std::chrono::duration<Count, Period>>> {
  using Length = std::chrono::duration<Count, Period>;
  using Time = std::chrono::sys_time<Length>;
  using Days = std::chrono::duration<std::int32_t, std::chrono::days::period>;

  static auto encode(Time time) {
    const Length since = time.time_since_epoch();
    if constexpr (std::is_convertible_v<Length, Days>) return Date{detail::exact_duration<Days>(since).count()};
    else if constexpr (std::is_convertible_v<Length, Duration>) return EventTime{detail::exact_duration<Duration>(since).count()};
    else return Timestamp::from_nanos(detail::convert_ticks(since.count(), detail::kScaleOf<Length>, detail::kTimestampScale));
  }
  static Time decode(Date date) { return Time(detail::exact_duration<Length>(Days(date.days))); }
  static Time decode(Timestamp time) {
    return Time(Length(static_cast<Count>(detail::convert_ticks(time.nanos(), detail::kTimestampScale, detail::kScaleOf<Length>))));
  }
};

/// The value-initialized one, which is not a valid day, is Date::min().
template <>
struct Conversion<std::chrono::year_month_day> {
  static Date encode(std::chrono::year_month_day day);
  static std::chrono::year_month_day decode(Date date);
};

}  // namespace weir
