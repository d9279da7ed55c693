// Operators that emit the rows of each partition whose ROW_NUMBER is within a range: Top-N, deduplication and LIMIT. The output has the
// columns of the input, followed by the row number if it is requested.
#pragma once

#include <cstdint>
#include <limits>
#include <optional>

#include <weir/operators/source_demand.hpp>
#include <weir/rows/partitioned_operator.hpp>
#include <weir/rows/row_order.hpp>
#include <weir/rows/time_zone.hpp>

namespace weir::rows {

struct RankRange {
  static constexpr std::size_t kAll = std::numeric_limits<std::int64_t>::max();

  std::size_t skipped = 0;  // the first rank is skipped + 1
  std::size_t last = kAll;

  bool is_single() const { return last == skipped + 1; }
  friend bool operator==(const RankRange&, const RankRange&) = default;
};

struct RankSpec {
  Partitioning partitioning;
  RowOrder order = {};
  RankRange ranks = {};
  bool numbered = false;
  /// Omits the retraction of an update. The upsert key is the partition plus the row number, so this needs numbered rows or a single rank.
  bool upserts = false;
};

/// Rank 1 without its number, for append-only input. Emits every change. State: one row per partition; with upserts, only its sort key.
OperatorFactory best_row(RankSpec spec);

/// Any range of ranks. Emits the net changes of each batch. State: the rows up to the last rank, or all rows for updating input.
OperatorFactory top_rows(RankSpec spec);

/// The first rows of each partition; the input and the output are append-only. With an event-time column, rows wait for the watermark, and
/// late rows are dropped. Ignores `order`. State: a count per partition.
OperatorFactory first_rows(RankSpec spec, std::optional<std::uint32_t> time_column);
/// The same in order of arrival. `progress` is null unless this is a LIMIT that stops its sources.
OperatorFactory first_arrivals(RankSpec spec, LimitProgressPtr progress);

struct WindowEnd {
  std::uint32_t column = 0;  // one of the partition keys
  TimeZone zone = {};        // the time zone of the column; the watermark is in UTC
};
/// Emits the rows of a partition once and in order: when its window closes, or without a window at the end of the input. Rows of a closed
/// window are dropped. State: as for top_rows().
OperatorFactory final_ranks(RankSpec spec, std::optional<WindowEnd> window);

}  // namespace weir::rows
