// Decides from the ranges of columns whether any row of a row group can satisfy a condition. Pure.
#pragma once

#include <functional>

#include <weir/parquet_tables/plain_values.hpp>
#include <weir/rows/expression.hpp>
#include <weir/rows/key_set.hpp>

namespace weir::rows {

/// What is known of the values of a column or an expression.
struct ValueRange {
  std::optional<PlainValues::Bounds> bounds = {};  // of the values other than NULL and NaN
  bool may_have_nulls = true;
  bool may_have_values = true;
  std::function<bool(const Datum&)> may_contain = {};  // if set, it returns false for a value that does not occur
};

using ColumnRanges = std::function<ValueRange(std::uint32_t column)>;

/// Returns false only if the condition is FALSE or NULL for all rows within the ranges.
bool may_be_true(const Expression& condition, const ColumnRanges& ranges);
/// Returns false only if no value within the range is a key of a runtime filter.
bool may_have_keys(const ValueRange& range, const KeySet& keys);

}  // namespace weir::rows
