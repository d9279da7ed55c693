#include <weir/rows/type_rules.hpp>

#include <algorithm>
#include <utility>

namespace weir::rows {
namespace {

/// Beyond 38 digits the scale is reduced, but not below 6.
DecimalType within_most_digits(int precision, int scale) {
  constexpr int kLeastScale = 6;
  if (precision <= kMaxPrecision) return {precision, scale};
  return {kMaxPrecision, std::max(kMaxPrecision - (precision - scale), std::min(scale, kLeastScale))};
}

int whole_digits(DecimalType type) { return type.precision - type.scale; }

DataType common_number(const DataType& a, const DataType& b) {
  const bool decimal = a.id == TypeId::Decimal || b.id == TypeId::Decimal;
  if (a.is_real() || b.is_real()) return DataType::of(decimal ? TypeId::Double : a.is_real() ? a.id : b.id);
  if (!decimal) return DataType::of(std::max(a.id, b.id));
  const int whole = std::max(whole_digits(as_decimal(a).digits()), whole_digits(as_decimal(b).digits()));
  const int scale = std::min(std::max(a.scale, b.scale), kMaxPrecision - whole);
  return DataType::of(TypeId::Decimal, whole + scale, scale);
}

/// The type of `a`, with the fields that `join` makes of those of both.
std::optional<DataType> with_joined_fields(const DataType& a, const DataType& b,
                                           std::optional<DataType> (*join)(const DataType&, const DataType&)) {
  if (a.id != b.id || a.fields.size() != b.fields.size()) return std::nullopt;
  DataType joined = a;
  for (std::size_t i = 0; i < a.fields.size(); ++i) {
    auto field = join(a.fields[i].type, b.fields[i].type);
    if (!field) return std::nullopt;
    joined.fields[i].type = std::move(*field);
  }
  return joined;
}

bool has_day(const DataType& type) { return type.is_timestamp() || type.id == TypeId::Date; }

std::optional<DataType> common_values(const DataType& a, const DataType& b) {
  if (a.id == TypeId::Null) return b;
  if (b.id == TypeId::Null) return a;
  if (a.is_nested() || b.is_nested()) return with_joined_fields(a, b, &common_type);
  if (same_values(a, b)) return a;
  if (a.is_number() && b.is_number()) return common_number(a, b);
  const int precision = std::max(a.precision, b.precision);
  if (a.is_text() && b.is_text()) return DataType::of(TypeId::VarChar, precision);
  if (a.is_timestamp() && b.is_timestamp() && a.id != b.id) return DataType::of(a.precision == b.precision ? a.id : b.id, precision);
  if (a.id == b.id || (has_day(a) && has_day(b))) return DataType::of(std::max(a.id, b.id), precision);
  return std::nullopt;
}

bool fields_cast(const DataType& from, const DataType& to, bool (*casts)(const DataType&, const DataType&)) {
  return from.id == to.id && std::ranges::equal(from.fields, to.fields, casts, &Field::type, &Field::type);
}

}  // namespace

std::optional<DataType> common_type(const DataType& a, const DataType& b) {
  auto type = common_values(a, b);
  if (type) type->nullable = a.nullable || b.nullable;
  return type;
}

std::optional<DataType> common_type(std::span<const DataType> types) {
  if (types.empty()) return std::nullopt;
  std::optional<DataType> common = types.front();
  for (std::size_t i = 1; i < types.size() && common; ++i) common = common_type(*common, types[i]);
  return common;
}

std::optional<DataType> merged_type(const DataType& a, const DataType& b) {
  auto type = a.is_nested() && b.is_nested() ? with_joined_fields(a, b, &merged_type) : common_values(a, b);
  if (!type) return std::nullopt;
  const bool decimal_behind_real = a.is_real() && b.id == TypeId::Decimal;
  if ((type->is_real() && !decimal_behind_real) || type->is_timestamp()) type->id = std::max(a.id, b.id);
  if (a.id == TypeId::Date || b.id == TypeId::Date) type = DataType::of(TypeId::Date);
  type->nullable = a.nullable || b.nullable;
  return type;
}

std::optional<DataType> comparison_type(const DataType& a, const DataType& b) {
  std::optional<DataType> type;
  if (a.is_nested() && b.is_nested()) {
    type = with_joined_fields(a, b, &comparison_type);
  } else if (a.is_text() != b.is_text() && a.id != TypeId::Null && b.id != TypeId::Null) {
    const DataType& other = a.is_text() ? b : a;
    if (!other.is_nested() && !other.is_interval() && other.id != TypeId::Bytes && other.id != TypeId::Boolean) type = other;
  } else {
    type = common_values(a, b);
  }
  if (type) type->nullable = a.nullable || b.nullable;
  return type;
}

bool casts_implicitly(const DataType& from, const DataType& to) {
  if (from.id == TypeId::Null) return true;
  if (from.is_nested() || to.is_nested()) return fields_cast(from, to, &casts_implicitly);
  if (from.id == to.id || (from.is_text() && to.is_text())) return true;
  switch (to.id) {
    case TypeId::Decimal:
    case TypeId::Double: return from.is_number();
    case TypeId::Float: return from.is_exact();
    case TypeId::Date:
    case TypeId::Time: return from.id == TypeId::Timestamp;
    case TypeId::Timestamp:
    case TypeId::TimestampLtz: return from.is_timestamp();
    default: return from.is_integer() && to.is_integer() && from.id < to.id;
  }
}

bool casts_explicitly(const DataType& from, const DataType& to) {
  if (from.id == TypeId::Null || to.is_text()) return true;
  if (from.is_nested() || to.is_nested()) return fields_cast(from, to, &casts_explicitly);
  if (from.id == to.id) return true;
  if (from.is_text()) return to.id != TypeId::Null && !to.is_interval();
  if (to.is_number()) return from.is_number() || from.id == TypeId::Boolean;
  if (to.id == TypeId::Boolean) return from.is_number();
  if (to.is_interval()) return from.is_integer();
  if (to.is_timestamp()) return has_day(from) || from.id == TypeId::Time;
  return (to.id == TypeId::Date || to.id == TypeId::Time) && from.is_timestamp();
}

bool keeps_entries(const DataType& from, const DataType& to) {
  if (from.storage() != to.storage()) return false;
  if (from.is_nested()) return fields_cast(from, to, &keeps_entries);
  if (from.is_text() && to.id == TypeId::VarChar) return from.precision <= to.precision;
  if (from.is_integer() && to.is_integer()) return from.id <= to.id;
  if (from.id != to.id || from.scale != to.scale) return false;
  return from.id == TypeId::Char ? from.precision == to.precision : from.precision <= to.precision || from.is_interval();
}

DataType as_decimal(const DataType& exact) {
  if (exact.id == TypeId::Decimal) return exact;
  const int digits = exact.id == TypeId::TinyInt ? 3 : exact.id == TypeId::SmallInt ? 5 : exact.id == TypeId::BigInt ? 19 : 10;
  DataType type = DataType::of(TypeId::Decimal, digits);
  type.nullable = exact.nullable;
  return type;
}

DecimalType digits_of_sum(DecimalType a, DecimalType b) {
  const int scale = std::max(a.scale, b.scale);
  return within_most_digits(std::max(whole_digits(a), whole_digits(b)) + scale + 1, scale);
}

DecimalType digits_of_product(DecimalType a, DecimalType b) { return within_most_digits(a.precision + b.precision + 1, a.scale + b.scale); }

DecimalType digits_of_quotient(DecimalType a, DecimalType b) {
  const int scale = std::max(6, a.scale + b.precision + 1);
  return within_most_digits(whole_digits(a) + b.scale + scale, scale);
}

DecimalType digits_of_remainder(DecimalType a, DecimalType b) {
  if (a.scale == 0 && b.scale == 0) return b;
  const int scale = std::max(a.scale, b.scale);
  return within_most_digits(std::min(whole_digits(a), whole_digits(b)) + scale, scale);
}

}  // namespace weir::rows
