// With 'ignore-parse-errors' a field that does not fit its column becomes NULL, which would go unnoticed. A decoder counts such fields
// here, and they appear in the metrics `bad_fields` and `bad_fields_in_COLUMN` of the operator in whose MetricScope it was made.
//
// A decoder may parse a row twice, or drop it after a later error, so fields are counted only when their rows are taken. One thread.
#pragma once

#include <cstddef>
#include <string_view>
#include <utility>
#include <vector>

#include <weir/dataflow/operator_metrics.hpp>

namespace weir::rows {

class BadFields {
 public:
  /// `row` counts from the last call of publish(). The name must stay valid until the next one.
  void add(std::size_t row, std::string_view column) { found_.emplace_back(row, column); }
  /// Forgets the fields of all later rows, which the decoder has dropped.
  void keep_rows(std::size_t rows) {
    if (found_.size() > checked_) [[unlikely]]
      drop_from(rows);
  }
  /// Adds the fields of the first `rows` rows to the metrics, and forgets all. A name such as `after.amount` loses its first
  /// `envelope_levels` parts.
  void publish(std::size_t rows, std::size_t envelope_levels = 0);

 private:
  void drop_from(std::size_t row);

  OperatorMetrics* metrics_ = MetricScope::current();
  std::vector<std::pair<std::size_t, std::string_view>> found_;
  std::size_t checked_ = 0;  // so many of them are in rows that were kept
};

}  // namespace weir::rows
