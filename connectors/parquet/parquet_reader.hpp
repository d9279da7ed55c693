// Reads some columns of one Parquet file, from any row on, without waiting for a server. One thread.
//
//   file := "PAR1" row_group* footer length:u32 "PAR1"
//
// What is wrong with a file is a PermanentFailure that names it.
#pragma once

#include <memory>
#include <optional>
#include <span>

#include <weir/parquet/parquet_column.hpp>

namespace weir {

/// The bytes of a file or an object.
class ParquetInput {
 public:
  struct Range {
    std::uint64_t offset = 0;
    std::uint64_t bytes = 0;
    friend auto operator<=>(const Range&, const Range&) = default;
  };

  virtual ~ParquetInput() = default;
  /// Empty if the size is not known yet; call again later.
  virtual std::optional<std::uint64_t> size() = 0;
  /// Requests these ranges, replacing the previous request. Returns false until they can be read.
  virtual bool fetch(const std::vector<Range>& ranges) = 0;
  /// Returns how much of `block` it has filled.
  virtual std::size_t read(std::uint64_t offset, std::span<char> block) = 0;
};

std::unique_ptr<ParquetInput> parquet_in_memory(std::string bytes);

struct ParquetPosition {
  std::int64_t footer_hash = 0;  // tells the file from another of its name; 0: not known yet
  std::int64_t rows = 0;         // that were read
  friend bool operator==(const ParquetPosition&, const ParquetPosition&) = default;
};

class ParquetReader {
 public:
  struct Start {
    std::string name;  // for messages
    std::unique_ptr<ParquetInput> input;
    ParquetField wanted;  // a Struct
    ParquetPosition from = {};
  };

  explicit ParquetReader(Start start);
  ~ParquetReader();
  ParquetReader(const ParquetReader&) = delete;
  ParquetReader& operator=(const ParquetReader&) = delete;

  /// Up to `most` rows. Empty at the end, and while the input is not there.
  std::optional<ParquetColumn> read(std::size_t most);
  bool has_ended() const { return has_ended_; }
  ParquetPosition position() const { return position_; }
  /// How many rows a new reader would decode to get here.
  std::int64_t rows_into_group() const { return position_.rows - group_begin_; }
  /// The wanted fields that the file lacks, and that are therefore NULL.
  std::vector<std::string> take_missing();

 private:
  struct Decoders;

  std::optional<std::string> read_tail(std::uint64_t bytes);
  bool open_file();
  bool open_group();
  std::optional<ParquetColumn> next_rows(std::int64_t most);

  const Start start_;
  ParquetPosition position_;
  std::uint64_t size_ = 0;
  std::optional<std::uint64_t> footer_bytes_;
  std::unique_ptr<Decoders> decoders_;
  int next_group_ = 0;
  std::int64_t group_begin_ = 0;  // these three count the file's rows
  std::int64_t group_end_ = 0;
  std::int64_t decoded_end_ = 0;
  bool has_ended_ = false;
};

}  // namespace weir
