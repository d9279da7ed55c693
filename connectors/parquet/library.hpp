// From Arrow's arrays to the columns that a reader wants. For this connector's own sources; it is not installed. Pure.
#pragma once

#include <span>

#include <arrow/type_fwd.h>
#include <parquet/arrow/schema.h>

#include <weir/parquet/parquet_column.hpp>

namespace weir {

/// Where a file has a wanted field.
struct ColumnMatch {
  const ParquetField* wanted = nullptr;
  std::string path;        // for messages: "driver.name"
  bool is_stored = false;  // otherwise it is NULL
  bool is_int96 = false;
  std::string stored_name;
  std::vector<ColumnMatch> children;
  bool is_uuid = false;
};

struct FileMatch {
  ColumnMatch root;
  std::vector<int> leaves;           // the file's columns that must be read, in order
  std::vector<std::string> missing;  // paths
  bool needs_int96_nanos = false;
};

/// `wanted` must outlive the result. Throws PermanentFailure for a type that does not convert, or a missing field that cannot be NULL.
FileMatch match_columns(const ParquetField& wanted, const parquet::arrow::SchemaManifest& file);

/// Arrow reads INT96 into 64 bits, where nanoseconds overflow outside of the years 1677 to 2262. So `values` has it in microseconds, and
/// `nanos`, if it is not null, has the same rows once more, for the last three digits.
struct ReadArrays {
  std::shared_ptr<arrow::Array> values;
  std::shared_ptr<arrow::Array> nanos;
};

/// Throws PermanentFailure for a value that the wanted field cannot hold.
ParquetColumn to_column(const ColumnMatch& match, const ReadArrays& arrays, std::span<const std::uint8_t> outer_nulls = {});

}  // namespace weir
