// An aggregate function applied to columns: what GROUP BY, windows, OVER and patterns compute over many rows. Types and arithmetic follow
// Flink. Value types.
//
//   kind                      arguments                   if empty       type
//   Count                     none, or any                0              BIGINT
//   Sum; Sum0                 a number                    NULL; 0        the argument's, which wraps; DECIMAL(38, s)
//   Avg                       a number                    NULL           the argument's; DECIMAL(38, max(s, 6))
//   VarPop to StddevSamp      a number                    NULL           as Avg
//   Min, Max                  not nested                  NULL           the argument's
//   FirstValue, LastValue     any                         NULL           the argument's
//   SingleValue               any; a second row fails     NULL           the argument's
//   ListAgg                   a text                      NULL           STRING
//   ArrayAgg; Collect         any                         NULL; {}       ARRAY; MULTISET
//   JsonArray                 a text that is JSON         '[]'           STRING
//   JsonObject                a name, and `"name":value`  '{}'           STRING
//   Percentile                a DOUBLE [, a frequency]    NULL           DOUBLE, or an ARRAY of them
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <weir/rows/row_batch.hpp>

namespace weir::rows {

class UserCall;

enum class AggregateKind : std::uint8_t {
  Count,
  Sum,
  Sum0,
  Avg,
  VarPop,
  VarSamp,
  StddevPop,
  StddevSamp,
  Min,
  Max,
  FirstValue,
  LastValue,
  SingleValue,
  ListAgg,
  ArrayAgg,
  Collect,
  JsonArray,
  JsonObject,
  Percentile,
  User,  // written in Java or Python
};

struct AggregateCall {
  AggregateKind kind = AggregateKind::Count;
  DataType type = {};  // the result type
  ColumnList arguments = {};
  std::optional<std::uint32_t> filter = {};  // a BOOLEAN column: only rows where it is TRUE count
  bool distinct = false;
  bool keeps_nulls = false;            // otherwise rows with a NULL argument are skipped
  bool overflow_fails = false;         // otherwise a sum of integers wraps, and a sum of decimals becomes NULL
  bool has_postgres_reals = false;     // a floating-point overflow fails, and NaN is always the greatest value
  bool rounds_steps = false;           // rounds the intermediate results of a variance of exact numbers, as Flink's OVER and patterns do
  std::string separator = ",";         // for ListAgg
  std::vector<double> fractions = {};  // for Percentile
  std::string identity = {};           // its meaning as text that survives edits of the query; stored state is matched by it
  std::string where = {};              // its location in the script, for messages
  std::shared_ptr<const UserCall> user = {};  // for User; shared with the plan
  bool is_merged = false;                     // for User: the operator merges groups

  friend bool operator==(const AggregateCall&, const AggregateCall&) = default;
};

/// Returns the result type for a type of the first argument, or nullopt if the function does not accept that type.
std::optional<DataType> aggregate_type(AggregateKind kind, const DataType& argument);

/// For User: returns true if the function lacks a retract() or merge() that the call needs. Its input rows are then kept in state.
bool recomputes_results(const AggregateCall& call, RowType::Signs signs);

}  // namespace weir::rows
