#include <weir/rows/time_rounding.hpp>

#include <weir/rows/function_families.hpp>
#include <weir/rows/time_unit.hpp>
#include <weir/rows/value_text.hpp>

namespace weir::rows {

namespace {

/// Rounds to a week, which begins on Sunday, or to a longer unit. Rounding up follows Flink, which also advances the first day of most
/// quarters and of all decades.
std::int64_t round_days(std::int64_t days, const TimeUnit& unit, Toward toward) {
  const bool up = toward == Toward::Future;
  if (unit.months == 0) {
    const std::int64_t since_sunday = iso_weekday(days) % 7;
    return days - since_sunday + (up && since_sunday > 0 ? 7 : 0);
  }
  const CivilDate date = date_of(days);
  const std::int64_t origin = unit.months >= 1200 ? 12 : 0;  // centuries begin with year 1
  const std::int64_t month = std::int64_t{date.year} * 12 + date.month - 1;
  const bool stays = !up || (date.day == 1 && (unit.months == 1 || (unit.months <= 12 && date.month == 1)));
  const std::int64_t rounded = month - floor_mod(month - origin, unit.months) + (stays ? 0 : unit.months);
  return days_of(
      {.year = static_cast<std::int32_t>(floor_div(rounded, 12)), .month = static_cast<std::int32_t>(floor_mod(rounded, 12)) + 1});
}

class TimeRounder {
 public:
  TimeRounder(const Expression& call, Toward toward)
      : unit_(time_unit_named(*family::constant_text(call, 1))),
        toward_(toward),
        clock_(call.type().id == TypeId::TimestampLtz ? call.session().zone : TimeZone()) {}

  std::int32_t round_date(std::int32_t days) const {
    if (!is_short()) return static_cast<std::int32_t>(round_days(days, unit_, toward_));
    return days + (unit_.ms == kMsPerDay && toward_ == Toward::Future ? 1 : 0);
  }

  /// Like Flink, it keeps the zone's offset at `ms`, even if the offset at the result differs.
  std::int64_t round_ms(std::int64_t ms) {
    const std::int64_t local = clock_.to_local(ms);
    if (!is_short()) return ms + (round_days(local / kMsPerDay, unit_, toward_) - local / kMsPerDay) * kMsPerDay - local % kMsPerDay;
    const std::int64_t beyond = floor_mod(local, unit_.ms);
    return ms - beyond + (toward_ == Toward::Future && beyond > 0 ? unit_.ms : 0);
  }

  Int128 round_nanos(Int128 nanos) {
    const TimestampValue timestamp = TimestampValue::of_nanos(nanos);
    return TimestampValue{round_ms(timestamp.ms) + (unit_.ms == 1 && toward_ == Toward::Future && timestamp.nanos > 0 ? 1 : 0)}.all_nanos();
  }

 private:
  bool is_short() const { return unit_.ms > 0 && unit_.ms <= kMsPerDay; }

  TimeUnit unit_;
  Toward toward_;
  ZoneClock clock_;
};

}  // namespace

Expression bind_time_rounding(Call& call) {
  const DataType type = call.type(0);
  if (!type.is_timestamp() && type.id != TypeId::Date && type.id != TypeId::Time) call.refuse(0, "a date, a time or a timestamp");
  const TimeUnit unit = time_unit_named(call.word(1));
  if (!unit.exists() || (type.id == TypeId::Time && (unit.months > 0 || unit.ms > kMsPerHour)))
    call.refuse("Weir cannot round a " + to_text(type.or_null()) + " to " + std::string(call.word(1)));
  return call.returns(type);
}

KernelPtr time_rounding_kernel(const Expression& call, Toward toward) {
  TimeRounder rounder(call, toward);
  if (call.type().storage() == Storage::Int64)
    return each_row<std::int64_t, std::int64_t>([rounder](std::int64_t ms) mutable { return rounder.round_ms(ms); });
  if (call.type().storage() == Storage::Int128)
    return each_row<Int128, Int128>([rounder](Int128 nanos) mutable { return rounder.round_nanos(nanos); });
  return each_row<std::int32_t, std::int32_t>([rounder, is_date = call.type().id == TypeId::Date](std::int32_t value) mutable {
    return is_date ? rounder.round_date(value) : static_cast<std::int32_t>(rounder.round_ms(value) % kMsPerDay);
  });
}

}  // namespace weir::rows
