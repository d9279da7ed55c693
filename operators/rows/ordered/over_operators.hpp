// Functions with OVER: each row gets values that are computed of the rows around it in its partition. The output has the columns of the
// input, and then one for each call.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include <weir/rows/aggregate_call.hpp>
#include <weir/rows/partitioned_operator.hpp>
#include <weir/rows/row_order.hpp>

namespace weir::rows {

/// The rows that aggregates count.
struct OverFrame {
  enum class Unit : std::uint8_t {
    Rows,
    Range,  // in the units of the first column of the order; at 0, all rows that are equal to the current one in the order
  };

  Unit unit = Unit::Range;
  // From the current row, negative for PRECEDING. Empty: UNBOUNDED.
  std::optional<std::int64_t> from = {};
  std::optional<std::int64_t> to = 0;
  bool is_real = false;  // a RANGE over FLOAT or DOUBLE, whose distances are written by measure_of_real()

  friend bool operator==(const OverFrame&, const OverFrame&) = default;
};

/// An integer that orders as the number does, and is negated with it. NaN is the greatest.
std::int64_t measure_of_real(double number);
double real_of_measure(std::int64_t measure);

struct OverCall {
  enum class Kind : std::uint8_t { Aggregate, Shift, RowNumber, Rank, DenseRank, PercentRank, CumeDist, Ntile };

  Kind kind = Kind::Aggregate;
  AggregateCall aggregate = {};
  std::uint32_t value = 0;                     // of Shift, which is LAG and LEAD: a column
  std::optional<std::uint32_t> fallback = {};  // of Shift: the column that is taken where there is no such row
  std::int64_t number = 0;                     // of Shift: rows, negative for LAG; of Ntile: how many tiles
  std::optional<std::uint32_t> offset = {};    // of Shift: an integer column by which `number` is multiplied; NULL gives NULL

  friend bool operator==(const OverCall&, const OverCall&) = default;
};

/// Nobody reads the rows for which a ROW_NUMBER, RANK or DENSE_RANK is greater than `last`.
struct RankLimit {
  std::size_t call = 0;
  std::size_t last = 0;
};

struct OverSpec {
  Partitioning partitioning;
  OverFrame frame = {};
  std::vector<OverCall> calls = {};
  bool at_end = false;                  // of over_sorted: nothing is computed until event time ends, so no result needs to be corrected
  std::optional<RankLimit> limit = {};  // of over_sorted: the rows beyond it are kept, but neither computed nor sent
};

/// In order of event time, or without its column of arrival, for input that appends; so does the output. The frame ends at the current row,
/// and no call looks further. State: the rows of a bounded frame, those that LAG goes back, and the aggregates.
///
/// As in Flink: a row that the watermark has reached is dropped if the frame is unbounded; else if it is not later than one of its partition
/// that has been sent, or than 1970 began. In a RANGE of event time all rows of one time get the results of the last, whatever the function,
/// and RANK and DENSE_RANK count rows.
OperatorFactory over_by_time(OverSpec spec, std::optional<std::uint32_t> time_column);

/// In any order, for any input. A result is corrected when the rows around it change. A RANGE with a distance needs a first column of the
/// order whose storage is Int32, Int64, Float or Double. State: all rows.
OperatorFactory over_sorted(OverSpec spec, RowOrder order);

/// Those of the kind Aggregate, in their order.
std::vector<AggregateCall> aggregates_among(const std::vector<OverCall>& calls);
/// Whether an accumulator has the same size for any number of rows.
bool keeps_no_values(const std::vector<AggregateCall>& calls, RowType::Signs signs);

}  // namespace weir::rows
