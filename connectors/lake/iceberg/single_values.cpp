#include <weir/lake/single_values.hpp>

#include <cmath>
#include <limits>

#include <weir/lake/transforms.hpp>

namespace weir::lake::iceberg {
namespace {

template <class Number>
std::string little_endian(Number number) {
  return {reinterpret_cast<const char*>(&number), sizeof number};
}

template <class Number>
Number from_little_endian(const std::string& bytes) {
  Number number{};
  std::memcpy(&number, bytes.data(), sizeof number);
  return number;
}

bool is_string(const TableField& type) { return type.type == ParquetType::Text || type.type == ParquetType::Bytes; }

Scalar decode_bound(const TableField& type, const Scalar& encoded) {
  const auto* bytes = std::get_if<std::string>(&encoded);
  if (!bytes || type.is_nested() || !type.unsupported_type.empty()) return {};
  if (is_string(type)) return encoded;
  if (type.type == ParquetType::Boolean) return bytes->size() == 1 ? Scalar(Int128{bytes->front() != 0}) : Scalar();
  if (type.type == ParquetType::Decimal) {
    const auto units = from_big_endian(*bytes);
    return units ? Scalar(*units) : Scalar();
  }
  if (bytes->size() == 4) {
    if (is_real(type)) return double{from_little_endian<float>(*bytes)};
    const auto number = from_little_endian<std::int32_t>(*bytes);
    return type.type == ParquetType::Timestamp ? period_start({Transform::Kind::Day}, type, number) : Int128{number};
  }
  if (bytes->size() != 8 || type.type == ParquetType::Date) return {};
  return is_real(type) ? Scalar(from_little_endian<double>(*bytes)) : Scalar(Int128{from_little_endian<std::int64_t>(*bytes)});
}

}  // namespace

bool is_nan(const Scalar& value) { return std::holds_alternative<double>(value) && std::isnan(std::get<double>(value)); }

bool fits(const TableField& type, const Scalar& value) {
  return is_null(value) ||
         (std::holds_alternative<std::string>(value) == is_string(type) && std::holds_alternative<double>(value) == is_real(type));
}

std::string encode_bound(const TableField& type, const Scalar& value) {
  if (is_string(type)) return std::get<std::string>(value);
  if (type.type == ParquetType::Float) return little_endian(static_cast<float>(std::get<double>(value)));
  if (type.type == ParquetType::Double) return little_endian(std::get<double>(value));
  const Int128 number = std::get<Int128>(value);
  if (type.type == ParquetType::Decimal) return to_big_endian(number);
  const bool is_short = type.type == ParquetType::Date || (type.type == ParquetType::Integer && type.bits <= 32);
  return little_endian(static_cast<std::int64_t>(number)).substr(0, type.type == ParquetType::Boolean ? 1 : is_short ? 4 : 8);
}

Bounds decode_bounds(const TableField& type, const Bounds& encoded) {
  Bounds bounds{decode_bound(type, encoded.lower), decode_bound(type, encoded.upper)};
  if (is_nan(bounds.lower) || is_nan(bounds.upper) || (!is_null(bounds.upper) && bounds.upper < bounds.lower)) return {};
  if (type.is_uuid && bounds.lower != bounds.upper) return {};  // Java orders UUIDs as signed numbers, and other writers as bytes
  return bounds;
}

std::string partition_key(int spec_id, const std::vector<Scalar>& values) {
  std::string key = little_endian(spec_id);
  for (const Scalar& value : values) {
    key += static_cast<char>(value.index());
    if (const auto* number = std::get_if<Int128>(&value)) key += little_endian(*number);
    if (const auto* real = std::get_if<double>(&value))
      key += little_endian(is_nan(value) ? std::numeric_limits<double>::quiet_NaN() : *real);
    if (const auto* bytes = std::get_if<std::string>(&value)) key += little_endian(bytes->size()) + *bytes;
  }
  return key;
}

}  // namespace weir::lake::iceberg
