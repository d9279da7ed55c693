#include <weir/lake/transforms.hpp>

#include <algorithm>
#include <array>
#include <bit>

#include <weir/base/civil_date.hpp>
#include <weir/base/parse_whole.hpp>

namespace weir::lake {
namespace {

/// In the order of Transform::Kind.
constexpr std::array<std::string_view, 9> kTransformNames{"identity", "bucket", "truncate", "year",   "month",
                                                          "day",      "hour",   "void",     "unknown"};
constexpr std::int64_t kHourNs = civil::kMsPerHour * ParquetField::kMillis;
constexpr std::int64_t kDayNs = 24 * kHourNs;
constexpr int kEpochYear = 1970;

bool has_parameter(Transform::Kind kind) { return kind == Transform::Kind::Bucket || kind == Transform::Kind::Truncate; }
std::int64_t source_unit_ns(const TableField& source) { return source.type == ParquetType::Date ? kDayNs : source.unit_ns; }

/// Austin Appleby's MurmurHash3_x86_32 with the seed 0.
std::uint32_t murmur3(std::string_view bytes) {
  std::uint32_t hash = 0;
  for (std::size_t at = 0; at < bytes.size(); at += 4) {
    std::uint32_t block = 0;
    const std::size_t size = bytes.copy(reinterpret_cast<char*>(&block), sizeof block, at);
    hash ^= std::rotl(block * 0xcc9e2d51U, 15) * 0x1b873593U;
    if (size == sizeof block) hash = std::rotl(hash, 13) * 5 + 0xe6546b64U;
  }
  hash ^= static_cast<std::uint32_t>(bytes.size());
  hash = (hash ^ (hash >> 16)) * 0x85ebca6bU;
  hash = (hash ^ (hash >> 13)) * 0xc2b2ae35U;
  return hash ^ (hash >> 16);
}

std::uint32_t bucket_hash(const TableField& source, const Scalar& value) {
  if (const auto* bytes = std::get_if<std::string>(&value)) return murmur3(*bytes);
  const Int128 number = std::get<Int128>(value);
  if (source.type == ParquetType::Decimal) return murmur3(to_big_endian(number));
  const auto word =
      static_cast<std::int64_t>(source.type == ParquetType::Timestamp ? in_unit(number, source.unit_ns, ParquetField::kMicros) : number);
  return murmur3({reinterpret_cast<const char*>(&word), sizeof word});
}

Scalar truncated_to_width(const TableField& source, const Scalar& value, int width) {
  if (const auto* number = std::get_if<Int128>(&value)) {
    const Int128 floor = *number - (*number % width + width) % width;
    if (source.type == ParquetType::Decimal) return floor;
    // The lowest integers wrap around, as they do in Iceberg's Java library.
    return Int128{source.bits == 64 ? static_cast<std::int64_t>(floor) : static_cast<std::int32_t>(floor)};
  }
  const auto& bytes = std::get<std::string>(value);
  const auto is_beyond = [&](char byte) { return (source.type != ParquetType::Text || (byte & 0xc0) != 0x80) && width-- == 0; };
  return std::string(bytes.begin(), std::ranges::find_if(bytes, is_beyond));
}

Int128 period_of(Transform::Kind kind, const TableField& source, Int128 time) {
  if (kind == Transform::Kind::Hour) return static_cast<std::int32_t>(in_unit(time, source.unit_ns, kHourNs));
  const auto days = static_cast<std::int32_t>(in_unit(time, source_unit_ns(source), kDayNs));
  if (kind == Transform::Kind::Day) return days;
  const civil::CivilDate date = civil::date_of(days);
  return kind == Transform::Kind::Year ? date.year - kEpochYear : (date.year - kEpochYear) * 12 + date.month - 1;
}

}  // namespace

Transform transform_named(std::string_view name) {
  const std::size_t bracket = name.ends_with(']') ? name.find('[') : std::string_view::npos;
  const auto found = std::find(kTransformNames.begin(), kTransformNames.end() - 1, name.substr(0, bracket));
  Transform transform{static_cast<Transform::Kind>(found - kTransformNames.begin())};
  if (bracket != std::string_view::npos)
    transform.parameter = parse_whole<int>(name.substr(bracket + 1, name.size() - bracket - 2)).value_or(0);
  return has_parameter(transform.kind) == (transform.parameter > 0) ? transform : Transform{Transform::Kind::Unknown};
}

std::string transform_name(const Transform& transform) {
  const std::string name(kTransformNames[static_cast<std::size_t>(transform.kind)]);
  return has_parameter(transform.kind) ? name + "[" + std::to_string(transform.parameter) + "]" : name;
}

bool can_transform(const Transform& transform, const TableField& source) {
  using enum Transform::Kind;
  using Type = ParquetType;
  if (transform.kind == Void) return true;
  if (source.is_nested() || !source.unsupported_type.empty() || (has_parameter(transform.kind) && transform.parameter <= 0)) return false;
  const Type type = source.type;
  switch (transform.kind) {
    case Identity: return true;
    case Bucket: return type != Type::Boolean && type != Type::Float && type != Type::Double;
    case Truncate:
      return type == Type::Integer || type == Type::Decimal || type == Type::Text || (type == Type::Bytes && source.fixed_bytes == 0);
    case Hour: return type == Type::Timestamp;
    case Unknown: return false;
    default: return type == Type::Timestamp || type == Type::Date;
  }
}

TableField transformed_type(const Transform& transform, const TableField& source) {
  using enum Transform::Kind;
  if (transform.kind == Identity || transform.kind == Truncate || (transform.kind == Void && !source.is_nested())) return source;
  return {.type = transform.kind == Day ? ParquetType::Date : ParquetType::Integer, .bits = 32};
}

Scalar transformed(const Transform& transform, const TableField& source, const Scalar& value) {
  using enum Transform::Kind;
  if (std::holds_alternative<std::monostate>(value)) return {};
  switch (transform.kind) {
    case Identity: return value;
    case Void: return {};
    case Bucket: return Int128{(bucket_hash(source, value) & INT32_MAX) % transform.parameter};
    case Truncate: return truncated_to_width(source, value, transform.parameter);
    default: return period_of(transform.kind, source, std::get<Int128>(value));
  }
}

Int128 period_start(const Transform& transform, const TableField& source, std::int32_t period) {
  if (transform.kind == Transform::Kind::Hour) return in_unit(period, kHourNs, source.unit_ns);
  const std::int64_t months = transform.kind == Transform::Kind::Year ? std::int64_t{period} * 12 : period;
  const civil::CivilDate first{.year = static_cast<std::int32_t>(kEpochYear + civil::floor_div(months, 12)),
                               .month = static_cast<std::int32_t>(civil::floor_mod(months, 12) + 1)};
  return in_unit(transform.kind == Transform::Kind::Day ? period : civil::days_of(first), kDayNs, source_unit_ns(source));
}

}  // namespace weir::lake
