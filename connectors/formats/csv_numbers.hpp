// Most fields of CSV are numbers of a few digits, which are read faster than from_chars does. Inline, so that a row needs no call for them.
#pragma once

#include <limits>
#include <string_view>

#include <weir/connectors/value_texts.hpp>
#include <weir/encoding/text_scan.hpp>

namespace weir {

/// The fast path for numbers with few digits. Returns false if the general parser must decide.
template <class Number>
bool read_plain_number(std::string_view text, const char* row_end, void* value) {
  const char* at = text.data();
  const char* const end = at + text.size();
  const bool minus = std::is_signed_v<Number> && at != end && *at == '-';
  if (minus) ++at;
  std::uint64_t digits = 0;
  std::size_t count = take_digits(at, row_end, digits);
  if constexpr (std::is_integral_v<Number>) {
    constexpr std::size_t kMostDigits = std::numeric_limits<Number>::digits10;
    if (at != end || count == 0 || count > kMostDigits) return false;
    store(value, static_cast<Number>(minus ? 0 - digits : digits));
    return true;
  } else {
    std::size_t decimals = 0;
    if (at != end && *at == '.') decimals = take_digits(++at, row_end, digits);
    const auto exact = exact_decimal(digits, count + decimals, decimals);
    if (at != end || count == 0 || !exact) return false;
    store(value, minus ? -*exact : *exact);
    return true;
  }
}

/// The bytes up to `row_end` may be looked at.
inline NumberFault read_csv_number(std::string_view text, const char* row_end, Kind kind, void* value) {
  if (!is_integer(kind) && !is_real(kind)) return NumberFault::Malformed;
  return visit_number(kind, [&]<class Number>(Number) {
    if constexpr (!std::is_same_v<Number, float>) {  // the nearest float is not always that to the nearest double
      if (read_plain_number<Number>(text, row_end, value)) return NumberFault::None;
    }
    return read_number_as<Number>(text, value);
  });
}

}  // namespace weir
