#include <weir/record/conversion.hpp>

#include <weir/base/result.hpp>
#include <weir/record/chrono_conversion.hpp>

namespace weir {

void detail::refuse_array_size(std::size_t wanted, std::size_t found) {
  throw PermanentFailure("a std::array of " + std::to_string(wanted) + " elements cannot hold a list of " + std::to_string(found));
}

Int128 detail::convert_ticks(Int128 ticks, const TickScale& from, const TickScale& to) {
  const Int128 nanos = ticks * from.nanos_per_tick;
  const Int128 converted = nanos / to.nanos_per_tick;
  const bool is_exact = nanos % to.nanos_per_tick == 0;
  if (is_exact && converted >= to.least && converted <= to.most) return converted;
  if (ticks == from.most) return to.most;
  if (ticks == from.least) return to.least;
  std::string message = is_exact ? "a time is out of the range of its std::chrono type or of that type's encoding: "
                                 : "a time is finer than the unit of its std::chrono type; use a finer type for ";
  append_decimal(message, without_trailing_zeros({nanos, 9}));
  throw PermanentFailure(message + " s");
}

Date Conversion<std::chrono::year_month_day>::encode(std::chrono::year_month_day day) {
  if (day == std::chrono::year_month_day()) return Date::min();
  return Date::of(int{day.year()}, static_cast<int>(unsigned{day.month()}), static_cast<int>(unsigned{day.day()}));
}

std::chrono::year_month_day Conversion<std::chrono::year_month_day>::decode(Date date) {
  if (date == Date::min()) return {};
  if (std::abs(date.year()) > int{std::chrono::year::max()}) throw PermanentFailure("a year_month_day cannot hold " + to_text(date));
  return std::chrono::sys_days(std::chrono::days(date.days));
}

}  // namespace weir
