#include <weir/parquet_tables/plain_values.hpp>

#include <algorithm>
#include <cmath>
#include <cstring>
#include <limits>

#include <weir/record/value_type.hpp>
#include <weir/rows/column_loops.hpp>

namespace weir::rows {
namespace {

using Physical = FlatColumn::Physical;
__extension__ using UnsignedInt128 = unsigned __int128;

constexpr std::int64_t kNanosPerDay = 86'400'000'000'000;
constexpr Int128 kLargestInt64 = std::numeric_limits<std::int64_t>::max();
constexpr Int128 kLargestInt128 = static_cast<Int128>(~UnsignedInt128{0} >> 1);

/// Loads a two's complement of 1 to 16 bytes, the most significant first. No byte at `end` or beyond is read.
template <class Wide>
Wide load_big_endian(const char* bytes, std::size_t width, const char* end) {
  constexpr std::size_t kWord = sizeof(std::uint64_t);
  const auto word = [](const char* at) { return __builtin_bswap64(weir::load<std::uint64_t>(at)); };
  if constexpr (sizeof(Wide) > kWord) {
    const Int128 high = static_cast<std::int64_t>(word(bytes)) >> 8 * (2 * kWord - width);
    return high << 64 | word(bytes + width - kWord);
  } else {
    std::uint64_t raw = 0;
    if (end - bytes >= static_cast<std::ptrdiff_t>(kWord)) std::memcpy(&raw, bytes, kWord);
    else std::memcpy(&raw, bytes, width);
    return static_cast<std::int64_t>(__builtin_bswap64(raw)) >> 8 * (kWord - width);
  }
}

/// Calls `visit` with the divisor, as a constant if it is a usual one: a division by a constant is a multiplication.
template <class Visit>
bool with_divisor(std::int64_t divisor, const Visit& visit) {
  if (divisor == ParquetField::kMicros) return visit(std::integral_constant<std::int64_t, ParquetField::kMicros>());
  if (divisor == ParquetField::kMillis) return visit(std::integral_constant<std::int64_t, ParquetField::kMillis>());
  return visit(divisor);
}

}  // namespace

std::optional<PlainValues> PlainValues::of(const std::optional<FlatColumn>& column, const DataType& type, const TimeZone& int96_zone) {
  if (!column || type.is_nested()) return std::nullopt;
  PlainValues values(*column, type);
  bool is_covered = false;
  switch (column->stored.type) {
    case ParquetType::Integer:
    case ParquetType::Decimal: is_covered = values.plan_number(); break;
    case ParquetType::Date:
    case ParquetType::Time:
    case ParquetType::Timestamp: is_covered = values.plan_time(int96_zone); break;
    case ParquetType::Boolean: is_covered = type.id == TypeId::Boolean; break;
    case ParquetType::Float: is_covered = type.is_real(); break;
    case ParquetType::Double: is_covered = type.id == TypeId::Double; break;
    default: is_covered = type.storage() == Storage::Text && column->physical == Physical::ByteArray;
  }
  return is_covered ? std::optional(std::move(values)) : std::nullopt;
}

bool PlainValues::plan_number() {
  constexpr int kMostAddedDigits = 18;
  const ParquetField& stored = column_.stored;
  if (!type_.is_exact() || column_.width == 0 || column_.width > sizeof(Int128)) return false;
  if (type_.is_integer()) {
    if (stored.type == ParquetType::Decimal) return false;
    most_ = (Int128{1} << ((8 << (static_cast<int>(type_.id) - static_cast<int>(TypeId::TinyInt))) - 1)) - 1;
    least_ = -most_ - 1;
  } else {
    const int added_digits = type_.scale - (stored.type == ParquetType::Decimal ? stored.digits.scale : 0);
    if (added_digits < 0 || added_digits > kMostAddedDigits) return false;
    factor_ = static_cast<std::int64_t>(units_of_one(added_digits));
    most_ = (units_of_one(type_.precision) - 1) / factor_;
    least_ = -most_;
  }
  if (stored.type == ParquetType::Decimal) return true;
  const Int128 beyond = Int128{1} << (stored.bits - (stored.is_signed ? 1 : 0));
  most_ = std::min(most_, beyond - 1);
  least_ = std::max(least_, stored.is_signed ? -beyond : 0);
  return true;
}

bool PlainValues::plan_time(const TimeZone& int96_zone) {
  constexpr int kNanosPrecision = 9;
  const bool is_int96 = column_.physical == Physical::Int96;
  const std::int64_t stored_ns = is_int96 ? 1 : column_.stored.unit_ns;
  if ((type_.id == TypeId::Date) != (column_.stored.type == ParquetType::Date)) return false;
  if (type_.id == TypeId::Date) {
    least_ = std::numeric_limits<std::int32_t>::min();
    most_ = std::numeric_limits<std::int32_t>::max();
    return true;
  }
  if (type_.id == TypeId::Time) {
    divisor_ = ParquetField::kMillis / stored_ns;
    most_ = kNanosPerDay / ParquetField::kMillis - 1;
    return divisor_ > 0;
  }
  if (!type_.is_timestamp() || (is_int96 && type_.id == TypeId::Timestamp && !int96_zone.is_utc())) return false;
  const std::int64_t kept_ns = std::max(stored_ns, static_cast<std::int64_t>(units_of_one(kNanosPrecision - type_.precision)));
  const bool is_wide = type_.storage() == Storage::Int128;
  divisor_ = kept_ns / stored_ns;
  factor_ = is_wide ? kept_ns : kept_ns / ParquetField::kMillis;
  most_ = (is_wide ? kLargestInt128 : kLargestInt64) / factor_;
  least_ = -most_;
  return true;
}

template <class Wide, class Out, class Load>
bool PlainValues::convert_integers(std::size_t count, Out* out, const Load& load) const {
  using Unsigned = std::conditional_t<std::is_same_v<Wide, Int128>, UnsignedInt128, std::uint64_t>;
  using Product = std::conditional_t<std::is_same_v<Out, Int128>, UnsignedInt128, std::uint64_t>;
  constexpr Int128 kLargest = std::is_same_v<Wide, Int128> ? kLargestInt128 : kLargestInt64;
  const auto least = static_cast<Unsigned>(std::max(least_, -kLargest - 1));
  const Unsigned range = static_cast<Unsigned>(std::min(most_, kLargest)) - least;
  const auto factor = static_cast<Product>(factor_);
  Unsigned farthest = 0;
  for (std::size_t i = 0; i < count; ++i) {
    const Wide value = load(i);
    farthest = std::max(farthest, static_cast<Unsigned>(value) - least);
    out[i] = static_cast<Out>(static_cast<Product>(value) * factor);
  }
  return farthest <= range;
}

template <class Out>
bool PlainValues::convert(std::string_view values, Out* out) const {
  const char* const bytes = values.data();
  const std::size_t width = column_.width;
  const std::size_t count = values.size() / width;
  if (column_.physical == Physical::FixedBytes) {
    const char* const end = bytes + values.size();
    if (width > sizeof(std::int64_t))
      return convert_integers<Int128>(count, out, [=](std::size_t i) { return load_big_endian<Int128>(bytes + i * width, width, end); });
    return convert_integers<std::int64_t>(count, out,
                                          [=](std::size_t i) { return load_big_endian<std::int64_t>(bytes + i * width, width, end); });
  }
  if (column_.physical == Physical::Int96) {  // nanoseconds within the day, then the Julian day
    constexpr std::int64_t kJulianEpoch = 2'440'588;
    constexpr std::uint32_t kMostDays = 1 << 26;  // their microseconds fit into 64 bits
    return with_divisor(divisor_, [&, per_day = kNanosPerDay / divisor_](auto divisor) {
      return convert_integers<Int128>(count, out, [=](std::size_t i) {
        const auto nanos = weir::load<std::int64_t>(bytes + i * width);
        const auto day = weir::load<std::uint32_t>(bytes + i * width + sizeof nanos);
        const bool is_valid = nanos >= 0 && nanos < kNanosPerDay && day > 0 && day < kMostDays;
        return is_valid ? Int128{day - kJulianEpoch} * per_day + nanos / divisor : -kLargestInt128 - 1;
      });
    });
  }
  constexpr Int128 kLargestOut = kLargestInt128 >> 8 * (sizeof(Int128) - sizeof(Out));
  const bool always_fits = least_ < -kLargestOut && most_ >= kLargestOut;
  if (width == sizeof(Out) && always_fits && divisor_ == 1 && factor_ == 1) {
    std::memcpy(out, bytes, values.size());
    return true;
  }
  if (column_.physical == Physical::Int32) {
    const std::int64_t mask = column_.stored.is_signed ? -1 : std::int64_t{std::numeric_limits<std::uint32_t>::max()};
    return convert_integers<std::int64_t>(count, out, [=](std::size_t i) { return weir::load<std::int32_t>(bytes + i * width) & mask; });
  }
  const auto load = [bytes](std::size_t i) { return weir::load<std::int64_t>(bytes + i * sizeof(std::int64_t)); };
  if (divisor_ == 1) return convert_integers<std::int64_t>(count, out, load);
  return with_divisor(divisor_, [&](auto divisor) {
    return convert_integers<std::int64_t>(count, out, [=](std::size_t i) {
      const std::int64_t sign = load(i) < 0 ? -1 : 0;
      return static_cast<std::int64_t>(static_cast<std::uint64_t>(load(i) ^ sign) / divisor) ^ sign;
    });
  });
}

bool PlainValues::append(std::string_view values, Vector& to) const {
  const std::size_t before = to.size();
  const std::size_t count = values.size() / column_.width;
  if (count == 0) return true;
  to.resize(before + count);
  return with_entries(to.storage(), [&]<class T>(std::type_identity<T>) {
    T* const out = to.edit<T>().data() + before;
    if constexpr (std::is_same_v<T, Text>) {
      return false;
    } else if constexpr (std::is_floating_point_v<T> || std::is_same_v<T, std::uint8_t>) {
      if (column_.width == sizeof(T)) values.copy(reinterpret_cast<char*>(out), count * sizeof(T));
      for (std::size_t i = 0; column_.width != sizeof(T) && i < count; ++i)
        out[i] = static_cast<T>(weir::load<float>(&values[i * sizeof(float)]));
      return true;
    } else {
      return convert(values, out);
    }
  });
}

std::optional<PlainValues::Bounds> PlainValues::bounds(const ChunkStatistics& statistics) const {
  if (!statistics.bounds) return std::nullopt;
  const auto& [min, max] = *statistics.bounds;
  Vector both(type_);
  if (column_.width == 0) {
    both.push(Text(min));
    both.push(Text(max));
  } else if (min.size() != column_.width || max.size() != column_.width || !append(min + max, both)) {
    return std::nullopt;
  }
  Bounds bounds{Datum::at(both, 0), Datum::at(both, 1)};
  // A NaN is the largest value in this order.
  if (compare(bounds.min, bounds.max) > 0 || (type_.is_real() && std::isnan(bounds.max.real()))) return std::nullopt;
  return bounds;
}

}  // namespace weir::rows
