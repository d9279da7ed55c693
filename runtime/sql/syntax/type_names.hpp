// Converts between the syntax of a type and DataType.
#pragma once

#include <weir/rows/data_type.hpp>
#include <weir/sql/syntax.hpp>

namespace weir::sql {

/// With Flink's defaults for lengths and precisions. Throws SqlError for a number out of range.
rows::DataType type_of(const syntax::TypeName& name);

/// Every node of the result gets the location `location`.
syntax::TypeName name_of_type(const rows::DataType& type, const Location& location);

}  // namespace weir::sql
