// The bound select list of a DirectPlan that computes expressions. A query process keeps it, and applies it to the rows that the node has
// read for later queries of the same shape. Not thread-safe.
#pragma once

#include <string>
#include <string_view>

#include <weir/rows/evaluator.hpp>
#include <weir/rows/row_keys.hpp>
#include <weir/sql/result_values.hpp>

namespace weir::sql {

class SelectList {
 public:
  /// The results are expressions over the view's columns.
  SelectList(const rows::Expressions& results, const rows::Fields& view);

  /// The view's columns that it needs: at least one.
  const rows::ColumnList& columns() const { return columns_; }
  /// Takes a page of those columns (view_requests.hpp), and returns the result's rows. Enforces no limit. Throws Failure.
  std::string evaluate(std::string_view page, ValueFormat format);

 private:
  rows::ColumnList columns_;
  rows::Fields fields_;  // of these columns
  std::vector<rows::DataType> types_;
  rows::Evaluator evaluator_;
};

}  // namespace weir::sql
