// Window functions (OVER): each row gets values that are computed from the rows around it in its partition. The output has the columns of
// the input, and then one column per call.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include <weir/rows/aggregate_call.hpp>
#include <weir/rows/partitioned_operator.hpp>
#include <weir/rows/row_order.hpp>

namespace weir::rows {

/// The window frame: the rows over which aggregates are computed.
struct OverFrame {
  enum class Unit : std::uint8_t {
    Rows,
    Range,  // in the units of the first sort column; offset 0 includes all peers of the current row
  };

  Unit unit = Unit::Range;
  // Offsets from the current row, negative for PRECEDING. Empty means UNBOUNDED.
  std::optional<std::int64_t> from = {};
  std::optional<std::int64_t> to = 0;
  bool is_real = false;  // a RANGE over FLOAT or DOUBLE, whose offsets are encoded by measure_of_real()

  friend bool operator==(const OverFrame&, const OverFrame&) = default;
};

/// Maps a double to an integer with the same order, such that negation is preserved. NaN is the largest.
std::int64_t measure_of_real(double number);
double real_of_measure(std::int64_t measure);

struct OverCall {
  enum class Kind : std::uint8_t { Aggregate, Shift, RowNumber, Rank, DenseRank, PercentRank, CumeDist, Ntile };

  Kind kind = Kind::Aggregate;
  AggregateCall aggregate = {};
  std::uint32_t value = 0;                     // for Shift (LAG and LEAD): the value column
  std::optional<std::uint32_t> fallback = {};  // for Shift: the column of the default value
  std::int64_t number = 0;                     // for Shift: the offset in rows, negative for LAG; for Ntile: the number of tiles
  std::optional<std::uint32_t> offset = {};    // for Shift: an integer column by which `number` is multiplied; NULL gives NULL

  friend bool operator==(const OverCall&, const OverCall&) = default;
};

/// States that no reader needs the rows whose ROW_NUMBER, RANK or DENSE_RANK is greater than `last`.
struct RankLimit {
  std::size_t call = 0;
  std::size_t last = 0;
};

struct OverSpec {
  Partitioning partitioning;
  OverFrame frame = {};
  std::vector<OverCall> calls = {};
  bool at_end = false;                  // for over_sorted: nothing is computed until event time ends, so no result needs to be corrected
  std::optional<RankLimit> limit = {};  // for over_sorted: rows beyond the limit are stored, but neither computed nor emitted
};

/// OVER in event-time order, or in arrival order if there is no time column. The input and the output are append-only. The frame must end
/// at the current row, and no call may look ahead. State: the rows of a bounded frame, the rows that LAG needs, and the accumulators.
///
/// Late rows are handled as in Flink. With an unbounded frame, a row is dropped if the watermark has reached it. With a bounded frame, it
/// is dropped unless it is later than all emitted rows of its partition, and later than the epoch. In an event-time RANGE, all rows with
/// the same time get the results of the last of them, whatever the function, and RANK and DENSE_RANK count rows.
OperatorFactory over_by_time(OverSpec spec, std::optional<std::uint32_t> time_column);

/// OVER in any order, for any input. A result is corrected when the rows around it change. A RANGE with an offset needs a first sort column
/// whose storage is Int32, Int64, Float or Double. State: all rows.
OperatorFactory over_sorted(OverSpec spec, RowOrder order);

/// Returns the calls of the kind Aggregate, in order.
std::vector<AggregateCall> aggregates_among(const std::vector<OverCall>& calls);
/// Returns true if the size of an accumulator does not depend on the number of rows.
bool keeps_no_values(const std::vector<AggregateCall>& calls, RowType::Signs signs);

}  // namespace weir::rows
