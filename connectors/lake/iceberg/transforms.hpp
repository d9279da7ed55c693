// Iceberg's partition transforms. `source` is the field that a transform is applied to. Pure.
#pragma once

#include <weir/lake/table_schema.hpp>

namespace weir::lake {

/// Converts from and to the names in metadata: "day", "bucket[16]".
Transform transform_named(std::string_view name);
std::string transform_name(const Transform& transform);

/// False for an Unknown transform.
bool can_transform(const Transform& transform, const TableField& source);
/// The type of the partition values.
TableField transformed_type(const Transform& transform, const TableField& source);
/// Requires can_transform().
Scalar transformed(const Transform& transform, const TableField& source, const Scalar& value);

/// The first source value in a partition of the transform Year, Month, Day or Hour.
Int128 period_start(const Transform& transform, const TableField& source, std::int32_t period);

}  // namespace weir::lake
