// What the sources of this connector that use Arrow share. It is not installed.
#pragma once

#include <span>

#include <arrow/type_fwd.h>
#include <parquet/arrow/reader.h>
#include <parquet/arrow/schema.h>

#include <weir/parquet/parquet_file.hpp>
#include <weir/parquet/parquet_writer.hpp>

namespace weir {

inline void require_ok(const arrow::Status& status) {
  if (!status.ok()) throw parquet::ParquetException(status.message());
}

template <class T>
T checked(arrow::Result<T> result) {
  require_ok(result.status());
  return std::move(result).ValueUnsafe();
}

/// Where a file has a wanted field.
struct ColumnMatch {
  const ParquetField* wanted = nullptr;
  std::string path;        // for messages: "driver.name"
  bool is_stored = false;  // otherwise it is NULL or `constant`
  bool is_int96 = false;
  std::string stored_name;
  std::vector<ColumnMatch> children;
  bool is_uuid = false;
  int leaf = -1;  // the number of the file's column, unless the field is nested
  std::optional<FlatColumn> flat = {};
  std::optional<ParquetColumn> constant = {};
  std::string stored_type = {};  // as SQL declares it
  bool converts = true;          // otherwise all its values must be NULL
};

struct FileMatch {
  ColumnMatch root;
  std::vector<int> leaves;           // the file's columns that must be read, in order
  std::vector<std::string> missing;  // paths
  bool needs_int96_nanos = false;
};

/// `wanted` must outlive the result. Throws PermanentFailure for a type that does not convert, or a missing field that cannot be NULL.
FileMatch match_columns(const ParquetField& wanted, const parquet::arrow::SchemaManifest& file, const FieldResolver* resolver);
[[noreturn]] void refuse_stored_type(const ColumnMatch& match);

struct ParquetFile::Library {
  /// Null unless the field is flat.
  std::unique_ptr<parquet::ColumnChunkMetaData> flat_chunk(int group, std::size_t field) const {
    const ColumnMatch& column = match.root.children[field];
    return column.flat ? footer->RowGroup(group)->ColumnChunk(column.leaf) : nullptr;
  }

  ParquetInput& input;
  std::uint64_t file_bytes;
  std::shared_ptr<parquet::FileMetaData> footer;  // owned with the readers
  std::unique_ptr<parquet::arrow::FileReader> values;
  std::unique_ptr<parquet::arrow::FileReader> nanos = {};  // see ReadArrays
  FileMatch match = {};
};

/// Adds the paths, sizes and bounds in the footer of a file that was just written.
void add_footer_statistics(const parquet::FileMetaData& footer, EncodedParquet& file);

parquet::ReaderProperties page_properties();
/// Throws if the chunk is not within the file.
ParquetInput::Range chunk_range(const parquet::ColumnChunkMetaData& chunk, std::uint64_t file_bytes);
std::int64_t unit_ns_of(const arrow::DataType& time_or_timestamp);

/// Arrow reads INT96 into 64 bits, where nanoseconds overflow outside of the years 1677 to 2262. So `values` has it in microseconds, and
/// `nanos`, if it is not null, has the same rows once more, for the last three digits.
struct ReadArrays {
  std::shared_ptr<arrow::Array> values;
  std::shared_ptr<arrow::Array> nanos;
};

/// Throws PermanentFailure for a value that the wanted field cannot hold.
ParquetColumn to_column(const ColumnMatch& match, const ReadArrays& arrays, std::span<const std::uint8_t> outer_nulls = {});

}  // namespace weir
