#include <weir/rows/conversion.hpp>

#include <algorithm>
#include <cmath>
#include <limits>
#include <utility>

#include <weir/encoding/ascii.hpp>
#include <weir/rows/calendar.hpp>
#include <weir/rows/characters.hpp>
#include <weir/rows/column_loops.hpp>
#include <weir/rows/type_rules.hpp>
#include <weir/rows/value_text.hpp>

namespace weir::rows {
namespace {

/// Converts a double as Java does: truncated, saturated at the limits of T, and 0 for NaN.
template <class T>
T saturated(double value) {
  constexpr auto kLeast = static_cast<double>(std::numeric_limits<T>::min());
  if (value >= -kLeast) return std::numeric_limits<T>::max();
  return value > kLeast ? static_cast<T>(value) : std::isnan(value) ? 0 : std::numeric_limits<T>::min();
}

/// Truncates or pads to the length of a type.
Text fitted_text(std::string_view text, const DataType& type) {
  const auto length = static_cast<std::size_t>(type.precision);
  if (type.id == TypeId::Bytes) return text.substr(0, length);
  if (text.size() > length) text = characters::first(text, length);
  if (type.id != TypeId::Char) return text;
  return std::string(text).append(length - characters::count(text), ' ');
}

std::int32_t cut_time(std::int32_t ms, int precision) {
  return precision >= kMillisPrecision ? ms : ms - ms % static_cast<std::int32_t>(units_of_one(kMillisPrecision - precision));
}

TimestampValue truncate_timestamp(TimestampValue timestamp, int precision) {
  constexpr int kNanosPrecision = 9;
  if (precision > kMillisPrecision) {
    return {timestamp.ms, timestamp.nanos - timestamp.nanos % static_cast<std::int32_t>(units_of_one(kNanosPrecision - precision))};
  }
  if (precision == kMillisPrecision) return {timestamp.ms, 0};
  return {wrapped_difference(timestamp.ms, floor_mod(timestamp.ms, static_cast<std::int64_t>(units_of_one(kMillisPrecision - precision)))),
          0};
}

/// The entry of a date, a time or a timestamp.
template <class T>
T entry_of_timestamp(TimestampValue timestamp, const DataType& type) {
  if constexpr (std::is_same_v<T, std::int32_t>) {
    if (type.id == TypeId::Date) return static_cast<T>(floor_div(timestamp.ms, kMsPerDay));
    return cut_time(static_cast<T>(floor_mod(timestamp.ms, kMsPerDay)), type.precision);
  } else if constexpr (std::is_same_v<T, std::int64_t>) {
    return truncate_timestamp(timestamp, type.precision).ms;
  } else {
    return truncate_timestamp(timestamp, type.precision).all_nanos();
  }
}

std::string_view without_blank_ends(std::string_view text) { return ascii::trimmed(text, " \n\t"); }

/// Converts by way of the digits that Java prints for the number.
Result<Int128> units_of_real(double real, DecimalType digits) {
  if (std::abs(real) < 0x1p53) return decimal_from_double(real, digits, Rounding::HalfAwayFromZero);
  std::string text;
  append_real(text, real);
  return parse_decimal(text, digits, Rounding::HalfAwayFromZero);
}

bool has_room_for(const DataType& exact, const DataType& decimal) {
  const int carry = decimal.scale < exact.scale ? 1 : 0;  // of rounding
  return as_decimal(exact).precision - exact.scale + carry <= decimal.precision - decimal.scale;
}

}  // namespace

Conversion::Conversion(DataType from, DataType to, const Session& session)
    : from_(std::move(from)), to_(std::move(to)), overflow_fails_(session.overflow_fails), clock_(session.zone) {
  if (from_.id != to_.id) return;
  for (std::size_t i = 0; i < to_.fields.size(); ++i) parts_.emplace_back(from_.fields[i].type, to_.fields[i].type, session);
}

bool Conversion::may_fail(const DataType& from, const DataType& to, const Session& session) {
  if (from.is_text()) return to.storage() != Storage::Text;
  if (from.is_real() && to.id == TypeId::Decimal) return true;
  if (!session.overflow_fails || !from.is_number()) return false;
  return to.is_integer() ? !from.is_integer() || from.id > to.id : may_give_null(from, to);
}

bool Conversion::may_give_null(const DataType& from, const DataType& to) {
  return to.id == TypeId::Decimal && !(from.is_exact() && has_room_for(from, to));
}

Vector Conversion::convert(const Vector& in, const std::uint8_t* skipped) {
  skipped_ = skipped;
  faults_.clear();
  if (from_.id == TypeId::Null) return Vector::nulls_of(to_, in.size());
  if (keeps_entries(from_, to_)) return in.copy();
  if (to_.storage() == Storage::Text) return to_texts(in);
  if (from_.is_text()) return from_texts(in);
  if (to_.is_nested()) return to_nested(in);
  if (to_.id == TypeId::Boolean) {
    return with_number_entries(in.storage(), [&]<class In>(std::type_identity<In>) {
      return map_entries<std::uint8_t, In>(in, [](In value) { return value != 0; });
    });
  }
  if (to_.is_interval()) {
    Vector lengths(to_);
    for (std::size_t row = 0; row < in.size(); ++row) lengths.push_integer(in.integer(row));
    return lengths;
  }
  if (!to_.is_number()) return to_times(in);
  const auto to_numbers = [&](const Vector& numbers) {
    return to_.is_integer() ? to_integers(numbers) : to_.is_real() ? to_reals(numbers) : to_decimals(numbers);
  };
  if (from_.id != TypeId::Boolean) return to_numbers(in);
  return to_numbers(map_entries<std::int32_t, std::uint8_t>(in, [](std::uint8_t value) { return value; }));
}

/// `function` returns nullopt for a value that it cannot convert.
template <class Out, class In, class F>
Vector Conversion::each(const Vector& in, F function) {
  Vector result(kStorageOf<Out>, in.size());
  Out* const out = result.edit<Out>().data();
  const std::span<const In> values = in.values<In>();
  const std::uint8_t* const skipped = skipped_;
  for (std::size_t row = 0; row < values.size(); ++row) {
    if (skipped != nullptr && skipped[row] != 0) continue;
    if (auto value = function(values[row])) out[row] = static_cast<Out>(*value);
    else faults_.push_back(static_cast<std::uint32_t>(row));
  }
  return result;
}

Vector Conversion::to_integers(const Vector& in) {
  const TypeId type = to_.id;
  const Int128 one = units_of_one(from_.scale);
  if (from_.is_integer() && !may_fail(from_, to_, {.overflow_fails = overflow_fails_})) {
    if (type == TypeId::BigInt) return map_entries<std::int64_t, std::int32_t>(in, [](std::int32_t value) { return value; });
    const auto narrow = [type](std::int64_t value) { return static_cast<std::int32_t>(wrapped_to(type, value)); };
    return from_.id == TypeId::BigInt ? map_entries<std::int32_t, std::int64_t>(in, narrow)
                                      : map_entries<std::int32_t, std::int32_t>(in, narrow);
  }
  Vector wide = with_number_entries(in.storage(), [&]<class In>(std::type_identity<In>) {
    return each<std::int64_t, In>(in, [&](In value) -> std::optional<std::int64_t> {
      if constexpr (std::is_floating_point_v<In>) {
        const std::int64_t cut = wrapped_to(type, type == TypeId::BigInt ? saturated<std::int64_t>(value) : saturated<std::int32_t>(value));
        if (overflow_fails_ && (static_cast<double>(cut) != std::trunc(double{value}) || double{value} >= 0x1p63)) return std::nullopt;
        return cut;
      } else {
        const In whole = value / static_cast<In>(one);
        const std::int64_t cut = wrapped_to(type, static_cast<std::int64_t>(whole));
        if (overflow_fails_ && cut != whole) return std::nullopt;
        return cut;
      }
    });
  });
  if (type == TypeId::BigInt) return wide;
  return map_entries<std::int32_t, std::int64_t>(wide, [](std::int64_t value) { return static_cast<std::int32_t>(value); });
}

Vector Conversion::to_decimals(const Vector& in) {
  if (!may_give_null(from_, to_) && to_.scale >= from_.scale) {
    const Int128 factor = units_of_one(to_.scale - from_.scale);
    return decimals_as_stored(with_exact_entries(in.storage(), [&]<class In>(std::type_identity<In>) {
      return map_entries<Int128, In>(in, [factor](In value) { return wrapped_product(Int128{value}, factor); });
    }));
  }
  Vector result(Storage::Int128, in.size());
  const std::span<Int128> out = result.edit<Int128>();
  const DecimalType digits = to_.digits();
  const Int128 limit = units_of_one(digits.precision);
  const bool rescales = from_.is_real() || from_.scale != to_.scale;
  for (std::size_t row = 0; row < out.size(); ++row) {
    if (skipped_ != nullptr && skipped_[row] != 0) continue;
    if (!rescales) {
      out[row] = in.integer(row);
      if (out[row] >= limit || out[row] <= -limit) overflow(result, row);
      continue;
    }
    const double real = !from_.is_real() ? 0 : from_.id == TypeId::Float ? in.values<float>()[row] : in.values<double>()[row];
    const auto units =
        from_.is_real() ? units_of_real(real, digits) : rescale({in.integer(row), from_.scale}, digits, Rounding::HalfAwayFromZero);
    if (units) out[row] = *units;
    else if (std::isfinite(real)) overflow(result, row);
    else faults_.push_back(static_cast<std::uint32_t>(row));
  }
  return decimals_as_stored(std::move(result));
}

Vector Conversion::decimals_as_stored(Vector units) const {
  if (to_.storage() == Storage::Int128) return units;
  Vector result = map_entries<std::int64_t, Int128>(units, [](Int128 value) { return static_cast<std::int64_t>(value); });
  result.add_nulls(units);
  return result;
}

void Conversion::overflow(Vector& result, std::size_t row) {
  if (overflow_fails_) faults_.push_back(static_cast<std::uint32_t>(row));
  else result.set_null(row);
}

Vector Conversion::to_reals(const Vector& in) const {
  return with_number_entries(in.storage(), [&]<class In>(std::type_identity<In>) {
    const auto to = [&]<class Out>(std::type_identity<Out>) {
      if constexpr (!std::is_floating_point_v<In> && !std::is_same_v<In, std::int32_t>) {
        if (from_.id == TypeId::Decimal) {
          return map_entries<Out, In>(in, [scale = from_.scale](In units) { return static_cast<Out>(decimal_to_double({units, scale})); });
        }
      }
      return map_entries<Out, In>(in, [](In value) { return static_cast<Out>(value); });
    };
    return to_.id == TypeId::Float ? to(std::type_identity<float>()) : to(std::type_identity<double>());
  });
}

Vector Conversion::to_times(const Vector& in) {
  const bool to_local = from_.id == TypeId::TimestampLtz && to_.id != TypeId::TimestampLtz;
  const bool to_instant = from_.id != TypeId::TimestampLtz && to_.id == TypeId::TimestampLtz;
  const std::int64_t unit_ms = from_.id == TypeId::Date ? kMsPerDay : 1;
  return with_exact_entries(in.storage(), [&]<class In>(std::type_identity<In>) {
    return with_exact_entries(to_.storage(), [&]<class Out>(std::type_identity<Out>) {
      return each<Out, In>(in, [&](In value) {
        TimestampValue timestamp =
            std::is_same_v<In, Int128> ? TimestampValue::of_nanos(value) : TimestampValue{static_cast<std::int64_t>(value) * unit_ms};
        if (to_local) timestamp.ms = clock_.to_local(timestamp.ms);
        if (to_instant) timestamp.ms = clock_.to_instant(timestamp.ms);
        return std::optional(entry_of_timestamp<Out>(timestamp, to_));
      });
    });
  });
}

Vector Conversion::to_texts(const Vector& in) {
  Vector result(Storage::Text, in.size());
  const std::span<Text> out = result.edit<Text>();
  std::string text;
  for (std::size_t row = 0; row < out.size(); ++row) {
    if (skipped_ != nullptr && skipped_[row] != 0) continue;
    if (from_.is_text() || to_.id == TypeId::Bytes) {
      const Text& value = in.values<Text>()[row];
      out[row] = to_.id != TypeId::Char && value.size() <= static_cast<std::size_t>(to_.precision) ? value : fitted_text(value, to_);
      continue;
    }
    text.clear();
    append_value(text, in, row, from_, clock_);
    out[row] = fitted_text(text, to_);
  }
  return result;
}

Vector Conversion::from_texts(const Vector& in) {
  switch (to_.id) {
    case TypeId::Boolean: return each<std::uint8_t, Text>(in, &boolean_from);
    case TypeId::Float: return each<float, Text>(in, &float_from);
    case TypeId::Double: return each<double, Text>(in, &double_from);
    case TypeId::Date: return each<std::int32_t, Text>(in, &date_from);
    default: break;
  }
  return with_exact_entries(to_.storage(), [&]<class Out>(std::type_identity<Out>) {
    return each<Out, Text>(in, [&](std::string_view text) -> std::optional<Out> {
      if (to_.is_integer()) {
        if (const auto value = integer_from(text); value && *value == wrapped_to(to_.id, *value)) return static_cast<Out>(*value);
      } else if (to_.id == TypeId::Decimal) {
        if (const auto units = parse_decimal(without_blank_ends(text), to_.digits(), Rounding::HalfAwayFromZero))
          return static_cast<Out>(*units);
      } else if (to_.id == TypeId::Time) {
        if (const auto ms = time_from(text)) return cut_time(*ms, to_.precision);
      } else if (auto timestamp = timestamp_from(text)) {
        if (to_.id == TypeId::TimestampLtz) timestamp->ms = clock_.to_instant(timestamp->ms);
        return entry_of_timestamp<Out>(*timestamp, to_);
      }
      return std::nullopt;
    });
  });
}

/// `skipped` flags the entries that belong to skipped rows.
VectorPtr Conversion::convert_part(std::size_t index, const VectorPtr& in, std::vector<std::uint8_t> skipped) {
  Conversion& part = parts_[index];
  if (keeps_entries(part.from_, part.to_)) return in;
  for (std::size_t row = 0; row < in->nulls().size(); ++row) skipped[row] |= in->nulls()[row];
  Vector converted = part.convert(*in, skipped.data());
  converted.add_nulls(*in);
  return share(std::move(converted));
}

Vector Conversion::to_nested(const Vector& in) {
  if (to_.id == TypeId::Row) {
    std::vector<std::uint8_t> skipped(in.size());
    if (skipped_ != nullptr) std::copy_n(skipped_, in.size(), skipped.begin());
    Vectors fields;
    for (std::size_t i = 0; i < parts_.size(); ++i) {
      fields.push_back(convert_part(i, in.children()[i], skipped));
      faults_.insert(faults_.end(), parts_[i].faults().begin(), parts_[i].faults().end());
    }
    std::ranges::sort(faults_);
    return Vector::rows_of(std::move(fields), in.size());
  }
  std::vector<std::uint8_t> skipped(in.child().size(), 1);
  std::vector<std::uint32_t> ends;
  for (std::size_t row = 0; row < in.size(); ++row) {
    ends.push_back(in.end_of(row));
    if (skipped_ == nullptr || skipped_[row] == 0) std::fill(skipped.begin() + in.begin_of(row), skipped.begin() + in.end_of(row), 0);
  }
  VectorPtr elements = convert_part(0, in.children()[0], std::move(skipped));
  for (const std::uint32_t element : parts_[0].faults()) {
    faults_.push_back(static_cast<std::uint32_t>(std::ranges::upper_bound(ends, element) - ends.begin()));
  }
  return Vector::lists_of(std::move(elements), ends);
}

}  // namespace weir::rows
