// Makes one Parquet file in memory. Nested values are taken apart into repetition and definition levels as in the Dremel paper (Melnik et
// al., 2010); libparquet encodes and compresses them. One thread.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <variant>

#include <weir/parquet/parquet_column.hpp>

namespace weir {

enum class ParquetCompression : std::uint8_t { None, Snappy, Gzip, Zstd, Lz4, Brotli };

/// How timestamps are stored. Finer digits are dropped. Nanos hold only the years 1677 to 2262; Int96 is the form of Hive and Flink.
enum class ParquetTimestamps : std::uint8_t { Millis, Micros, Nanos, Int96 };

struct ParquetEncoding {
  ParquetCompression compression = ParquetCompression::Snappy;
  ParquetTimestamps timestamps = ParquetTimestamps::Micros;
  std::uint64_t row_group_bytes = 128 << 20;
  std::uint64_t page_bytes = 1 << 20;
  bool dictionaries = true;
  bool integer_decimals = false;  // stores up to 9 digits as INT32 and up to 18 as INT64, instead of fixed bytes
  std::optional<int> compression_level = {};
};

/// Describes a leaf column of a written file.
struct ParquetStatistics {
  using Bound = std::variant<std::monostate, Int128, double, std::string>;

  std::vector<std::string> path = {};
  std::int64_t bytes = 0;
  std::int64_t nulls = 0;
  std::optional<std::int64_t> nans = {};  // of a Float or a Double
  /// Of the values other than NULL and NaN, in the stored unit. Empty if there are none, or if the footer lacks a bound.
  Bound lower = {};
  Bound upper = {};
};

struct EncodedParquet {
  std::string bytes;
  std::int64_t rows = 0;
  std::vector<ParquetStatistics> columns = {};
  std::vector<std::int64_t> group_offsets = {};
};

class ParquetWriter {
 public:
  /// `schema` is a Struct, and must outlive this.
  ParquetWriter(const ParquetField& schema, const ParquetEncoding& encoding);
  ~ParquetWriter();
  ParquetWriter(const ParquetWriter&) = delete;
  ParquetWriter& operator=(const ParquetWriter&) = delete;

  /// Adds the rows with these numbers. This call or a later one throws PermanentFailure for a value that the file cannot hold.
  void write(const ParquetColumn& rows, std::span<const std::uint32_t> numbers);
  /// About the size of the rows that are encoded.
  std::uint64_t bytes() const;
  /// About the memory that the writer takes.
  std::uint64_t held_bytes() const;
  EncodedParquet finish();

 private:
  struct Encoders;

  void encode(const ParquetColumn& rows, std::span<const std::uint32_t> numbers);
  void encode_gathered();

  ParquetColumn gathered_;  // rows that came a few at a time, as with many partitions
  std::unique_ptr<Encoders> encoders_;
};

}  // namespace weir
