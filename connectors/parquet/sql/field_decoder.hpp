// Decodes one top-level field of a Parquet file for windows of rows, when it is first needed and only for the rows that are still selected.
// A flat column goes through a ChunkDecoder. Other fields, and the rest of a row group that the ChunkDecoder declines, go through the
// library's arrays. One thread.
#pragma once

#include <weir/parquet/parquet_reader.hpp>
#include <weir/parquet_tables/chunk_decoder.hpp>

namespace weir::rows {

class FieldDecoder {
 public:
  /// The file must be open, and outlive the decoder.
  FieldDecoder(ParquetFile& file, std::size_t field, DataType type, TimeZone int96_zone);
  FieldDecoder(const FieldDecoder&) = delete;
  FieldDecoder& operator=(const FieldDecoder&) = delete;

  const DataType& type() const { return type_; }
  /// Returns the bounds of the field's values in the current row group, if they are known.
  std::optional<PlainValues::Bounds> bounds(const ChunkStatistics& statistics) const;

  // The windows are in the file's current row group, and ascend. Between calls for the same window, its selection may only shrink.
  /// Returns the decoder that has the selected rows as codes, or null if they are not dictionary-encoded.
  const ChunkDecoder* coded(const RowWindow& window);
  /// Returns an entry for each selected row.
  VectorPtr values(const RowWindow& window);

 private:
  void load(const RowWindow& window);
  VectorPtr read_arrays(const RowWindow& window);

  ParquetFile& file_;
  const std::size_t field_;
  const DataType type_;
  const TimeZone int96_zone_;
  const std::optional<PlainValues> plain_;
  std::optional<ChunkDecoder> chunk_;
  std::optional<ParquetRows> arrays_;

  int group_ = -1;
  std::int64_t first_ = -1;  // of the window that is loaded
  VectorPtr values_;         // null while the window is coded
  RowNumbers value_rows_;    // the row of each value; empty if they are those of the whole window
};

}  // namespace weir::rows
