// The options that begin with "parquet.", by the names of Flink and of Hadoop's ParquetOutputFormat. All throw TableError.
#pragma once

#include <weir/parquet/parquet_writer.hpp>
#include <weir/tables/table_connector.hpp>

namespace weir::rows {

ParquetEncoding parquet_encoding(const TableSpec& table);
/// See vector_columns.hpp.
TimeZone int96_zone(const TableSpec& table);

}  // namespace weir::rows
