// The pages of one flat column in a file's current row group, decompressed and with their checksums verified. One thread.
//
//   chunk := dictionary_page? data_page*
//   data_page := definition_levels? values       a level is 0 for NULL and 1 for a value; `values` leaves out the NULLs
#pragma once

#include <memory>
#include <string_view>

#include <weir/parquet/bit_runs.hpp>
#include <weir/parquet/parquet_file.hpp>

namespace weir {

struct ParquetPage {
  enum class Kind : std::uint8_t {
    Dictionary,  // its entries in the plain encoding
    Plain,
    Indexes,  // into the dictionary; a boolean is its own index
    Other,    // an encoding that only the library decodes
  };

  Kind kind = Kind::Other;
  std::int64_t first_row = 0;  // in the row group
  std::size_t size = 0;        // rows, or entries of a dictionary
  BitRuns levels = {};         // if the column is nullable
  BitRuns indexes = {};
  std::string_view values = {};
};

class ParquetPages {
 public:
  /// The row group must be fetched, and the file must outlive this object.
  ParquetPages(ParquetFile& file, std::size_t field);
  ~ParquetPages();
  ParquetPages(const ParquetPages&) = delete;
  ParquetPages& operator=(const ParquetPages&) = delete;

  /// Returns the dictionary if that comes next, and otherwise the page that has this row of the group. The pages before it are not
  /// decompressed. The bytes are valid until the next call.
  ParquetPage next(std::int64_t row);

 private:
  struct Reader;

  const FlatColumn& column_;
  const std::unique_ptr<Reader> reader_;
  std::int64_t wanted_row_ = 0;
  std::int64_t next_row_ = 0;  // the first of the next data page
};

}  // namespace weir
