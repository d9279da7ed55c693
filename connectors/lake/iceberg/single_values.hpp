// Iceberg's binary form of bounds (appendix D of the specification). Pure.
#pragma once

#include <weir/lake/table_schema.hpp>

namespace weir::lake::iceberg {

inline bool is_null(const Scalar& value) { return std::holds_alternative<std::monostate>(value); }
bool is_nan(const Scalar& value);
inline bool is_real(const TableField& type) { return type.type == ParquetType::Float || type.type == ParquetType::Double; }
/// Whether the value is NULL, or has the representation of the type.
bool fits(const TableField& type, const Scalar& value);

/// The value must fit, and not be NULL.
std::string encode_bound(const TableField& type, const Scalar& value);

/// NULL where a bound is unknown.
struct Bounds {
  Scalar lower = {};
  Scalar upper = {};
};

/// Takes bounds as bytes, which may predate a promotion of the type. Ignores bounds that cannot be trusted.
Bounds decode_bounds(const TableField& type, const Bounds& encoded);

/// Two keys are equal if the partitions are.
std::string partition_key(int spec_id, const std::vector<Scalar>& values);

}  // namespace weir::lake::iceberg
