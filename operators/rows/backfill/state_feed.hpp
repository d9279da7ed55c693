// Makes a running operator emit the rows that it holds (current_rows.hpp), followed by their changes, on an additional port. It scans its
// state in short steps while it keeps working. A table records the rows that were sent: the scan sends only what is missing there, and the
// retraction of a row that was not sent is dropped. The scan is therefore idempotent, and simply starts again after a restore.
//
//   entry := row -> copies                   8 bytes
//          | key -> the rest of the row      for upserts
#pragma once

#include <weir/dataflow/operator.hpp>
#include <weir/rows/row_batch.hpp>

namespace weir::rows {

struct StateFeedSpec {
  RowTypePtr type;
  std::optional<std::uint32_t> input = {};         // the input whose rows the operator holds; empty for its output
  std::optional<std::size_t> upsert_columns = {};  // set if the rows are upserts by so many leading columns
  std::string title = {};                          // in progress reports
  double rows_per_second = 0;                      // of all tasks together
  bool is_broadcast = false;                       // every task holds all rows, so only the first one sends them

  /// Ports 0 and 1 are those of results and rejected rows.
  std::uint32_t port() const { return 2 + input.value_or(0); }
};

/// The job's parallelism must not change while the feed has state.
OperatorFactory with_state_feed(OperatorFactory holder, StateFeedSpec spec);

}  // namespace weir::rows
