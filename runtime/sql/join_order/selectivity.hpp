// Estimates of rows and columns, and the share of rows that a condition keeps. The rules are those of Selinger et al., "Access Path
// Selection in a Relational Database Management System": values are uniform, and columns are independent. Value types.
#pragma once

#include <array>
#include <optional>
#include <vector>

#include <weir/rows/expression.hpp>

namespace weir::sql {

struct ColumnEstimate {
  double distinct = 1;
  double domain = 1;               // the distinct values before filters on other columns
  double table_rows = 1;           // the rows of the table or aggregate that the column comes from, before filters
  bool is_counted = false;         // otherwise `distinct` and `domain` are only upper bounds
  std::optional<double> min = {};  // in the unit of in_common_unit()
  std::optional<double> max = {};
  double null_share = 0;
  bool is_aggregate = false;
};

struct RowEstimate {
  double rows = 1;
  std::vector<ColumnEstimate> columns = {};
  bool is_guess = false;  // a table below has no statistics

  /// Changes the number of rows as a filter does that is independent of all columns.
  void resize(double new_rows);
  void filter(const rows::Expression& condition);
  ColumnEstimate of_value(const rows::Expression& value) const;
  double selectivity(const rows::Expression& condition) const;
};

/// Returns the estimate of a column of which only the number of rows is known.
ColumnEstimate unknown_column(double rows);

/// Converts a stored number or time to a unit that does not depend on the precision of its type.
double in_common_unit(double stored, const rows::DataType& type);

/// The two values of each equality of a join.
using KeyEstimates = std::vector<std::array<ColumnEstimate, 2>>;
/// Returns n such that one of n pairs of rows has equal keys.
double key_values(const KeyEstimates& keys);

}  // namespace weir::sql
