// Converts between records and Parquet's columns. deploy/manual/connectors/parquet.md lists the type mapping. Pure.
#pragma once

#include <weir/parquet/parquet_column.hpp>
#include <weir/record/value_type.hpp>

namespace weir {

/// Returns a Struct field. Throws PermanentFailure unless the type is a record or a tuple that Parquet can hold.
ParquetField parquet_schema(const ValueType& record);

/// Appends a value to a column. `field` must be the Parquet field of `type`.
void add_value(ParquetColumn& column, const ParquetField& field, const ValueType& type, const void* value);

/// Throws PermanentFailure for a text that is not a symbol of its enum.
void load_value(const ParquetColumn& column, std::size_t row, const ValueType& type, void* value);

}  // namespace weir
