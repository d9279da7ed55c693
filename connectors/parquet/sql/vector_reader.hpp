// Reads the rows of one Parquet file that may pass a scan's filters, as vectors. It holds no row between calls, so its position is always
// behind the last row that it has returned or dropped. What is wrong with a file is a PermanentFailure that names it. One thread.
#pragma once

#include <weir/parquet_tables/window_filter.hpp>

namespace weir::rows {

class VectorReader {
 public:
  struct Plan {
    Fields fields;  // those of ParquetFile::Start::wanted
    TimeZone int96_zone;
    ScanFilters filters;  // over `fields`
    /// A rate limit counts the rows that are returned. So a paced source skips only whole row groups, and keeps the pace of its rows.
    bool is_paced = false;
    bool numbers_rows = false;
  };
  struct Rows {
    Vectors fields;
    std::size_t size = 0;
    std::vector<std::int64_t> positions;  // of the rows in the file, if the plan numbers them
  };

  /// The plan must outlive every call of read().
  VectorReader(ParquetFile::Start start, const Plan& plan) : file_(std::move(start)), plan_(plan) {}

  /// Returns up to `most` rows, and perhaps none if many were dropped. Empty at the end, and while the input is not there.
  std::optional<Rows> read(std::size_t most);
  ParquetFile& file() { return file_; }

 private:
  std::optional<Rows> next_rows(std::size_t most);
  Rows scan_group(std::size_t most);

  ParquetFile file_;
  const Plan& plan_;
  FieldDecoders fields_;
  std::optional<WindowFilter> filter_;  // set when the file is open
  int accepted_group_ = -1;
  RowNumbers all_rows_;  // 0, 1, 2, ...
};

}  // namespace weir::rows
