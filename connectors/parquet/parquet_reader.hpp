// Reads some columns of one Parquet file, of any type and encoding, through Arrow's arrays. One thread.
#pragma once

#include <weir/parquet/parquet_file.hpp>

namespace weir {

/// Decodes fields of a file's current row group, which must be fetched.
class ParquetRows {
 public:
  /// `wanted` is a Struct of some of the file's wanted fields. The file must be open, and outlive this object.
  ParquetRows(ParquetFile& file, ParquetField wanted);
  ~ParquetRows();
  ParquetRows(const ParquetRows&) = delete;
  ParquetRows& operator=(const ParquetRows&) = delete;

  /// Returns 1 to `most` rows, from the row `first` of the group on. Rows must be read in ascending order.
  ParquetColumn read(std::int64_t first, std::int64_t most);

 private:
  struct Decoders;

  ParquetFile& file_;
  const ParquetField wanted_;
  const std::unique_ptr<Decoders> decoders_;
  int group_ = -1;
  std::int64_t decoded_end_ = 0;  // a row of the group
};

/// Reads all wanted fields, from any row on. What is wrong with a file is a PermanentFailure that names it.
class ParquetReader {
 public:
  explicit ParquetReader(ParquetFile::Start start) : file_(std::move(start)) {}

  /// Up to `most` rows. Empty at the end, and while the input is not there.
  std::optional<ParquetColumn> read(std::size_t most);
  ParquetFile& file() { return file_; }

 private:
  ParquetFile file_;
  std::optional<ParquetRows> rows_;
};

}  // namespace weir
