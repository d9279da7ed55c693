// The rows of each partition whose ROW_NUMBER is within a range: top-n, deduplication, LIMIT. The output has the columns of the input, and
// then the number if that is asked for.
#pragma once

#include <cstdint>
#include <limits>
#include <optional>

#include <weir/rows/partitioned_operator.hpp>
#include <weir/rows/row_order.hpp>
#include <weir/rows/time_zone.hpp>

namespace weir::rows {

struct RankRange {
  static constexpr std::size_t kAll = std::numeric_limits<std::int64_t>::max();

  std::size_t skipped = 0;  // the first rank is one more
  std::size_t last = kAll;

  bool is_single() const { return last == skipped + 1; }
  friend bool operator==(const RankRange&, const RankRange&) = default;
};

struct RankSpec {
  Partitioning partitioning;
  RowOrder order = {};
  RankRange ranks = {};
  bool numbered = false;
  /// Leaves out the -old of an update, by the key of the partition and the number. Only of rows that are numbered, or of a single rank.
  bool upserts = false;
};

/// Of rank 1 without its number, for input that appends. Sends every change. State: a row per partition; of upserts, only its sort key.
OperatorFactory best_row(RankSpec spec);

/// Of any ranks. Sends what a batch has changed. State: the rows up to the last rank, or all if the input has signs.
OperatorFactory top_rows(RankSpec spec);

/// The rows that come first, for input that appends; so does the output. With a column of event time, rows wait for the watermark and
/// those behind it are dropped. Ignores `order`. State: a count per partition.
OperatorFactory first_rows(RankSpec spec, std::optional<std::uint32_t> time_column);

struct WindowEnd {
  std::uint32_t column = 0;  // one of the partition's
  TimeZone zone = {};        // of the column, where the watermark is in UTC
};
/// Sends the rows of a partition once and in order: when its window closes, or without a window at the end of time. Rows of a window that
/// has closed are dropped. State: as of top_rows().
OperatorFactory final_ranks(RankSpec spec, std::optional<WindowEnd> window);

}  // namespace weir::rows
