// Decodes the selected rows of one flat column in one row group, from its pages straight into vectors. A page without a selected row is
// skipped. Values from a dictionary stay codes until they are asked for, so a filter can test each entry once. One thread.
//
// Every length and index in a page is checked, and a wrong one is a CorruptPage.
#pragma once

#include <optional>

#include <weir/parquet/parquet_pages.hpp>
#include <weir/parquet_tables/plain_values.hpp>
#include <weir/parquet_tables/row_window.hpp>

namespace weir::rows {

class ChunkDecoder {
 public:
  enum class Outcome : std::uint8_t {
    Codes,     // see codes()
    Values,    // see take_values()
    Declined,  // for an encoding or a value that is not covered; the decoder cannot be used any more
  };

  /// Reads a field of the file's current row group. The file and `values` must outlive the decoder.
  ChunkDecoder(ParquetFile& file, std::size_t field, const PlainValues& values);

  /// The windows must ascend, and have a selected row.
  Outcome decode(const RowWindow& window);

  /// An entry for each selected row.
  Vector take_values() { return std::exchange(decoded_, Vector(plain_.type())); }
  /// The last entry is NULL, if the column's type allows that.
  const VectorPtr& dictionary() const { return dictionary_; }
  /// Indexes into the dictionary, by the rows of the window. Only those of the selected rows are valid.
  const std::uint32_t* codes() const { return codes_.data(); }
  /// Appends the values for which the codes of these rows stand.
  void look_up(std::span<const std::uint32_t> rows, Vector& to) const;

 private:
  /// Selected rows within one page, and all rows between them.
  struct Piece {
    std::span<const std::uint32_t> selected;
    std::uint32_t begin = 0;
    std::size_t size = 0;
    std::size_t present = 0;  // rows that are not NULL; if there are others, nulls_ has a flag for each row

    bool has_nulls() const { return present < size; }
  };

  bool seek(std::int64_t row);
  bool read_dictionary();
  std::size_t read_levels(std::size_t count);
  void skip_rows(std::size_t count);
  void find_positions(const Piece& piece);
  void require_in_dictionary(const std::uint32_t* indexes, std::size_t count) const;
  void decode_codes(const Piece& piece);
  bool decode_plain(const Piece& piece);
  std::string_view take_fixed(std::size_t count);
  std::string_view take_texts(std::size_t count);
  bool append_texts(const Piece& piece, Vector& to);

  const PlainValues& plain_;
  ParquetPages pages_;
  ParquetPage page_;      // what is left of it
  std::int64_t row_ = 0;  // the next one in the page
  std::int64_t page_end_ = 0;
  VectorPtr dictionary_;
  std::uint32_t null_code_ = 0;  // the number of entries in the file's dictionary

  Vector decoded_;
  RowNumbers codes_;
  bool has_null_codes_ = false;

  std::vector<std::uint8_t> nulls_;
  RowNumbers positions_;  // of each selected row among the values of the piece; that of a NULL is any valid one
  RowNumbers scratch_;
  std::string picked_;
};

}  // namespace weir::rows
