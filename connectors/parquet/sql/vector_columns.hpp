// Converts between SQL's vectors and Parquet's columns. INT96 holds instants, so a TIMESTAMP is converted in `int96_zone`. Pure.
#pragma once

#include <weir/parquet/parquet_column.hpp>
#include <weir/tables/table_connector.hpp>

namespace weir::rows {

/// A Struct. Throws TableError for a type that Parquet lacks.
ParquetField parquet_schema(const Fields& fields);

/// `field` is that of the vector's type. Give UTC unless timestamps are written as INT96.
ParquetColumn to_parquet(const Vector& vector, const ParquetField& field, const TimeZone& int96_zone);
Vector from_parquet(const ParquetColumn& column, const DataType& type, const TimeZone& int96_zone);

}  // namespace weir::rows
