// A server may refuse a row for good, and by then a checkpoint has it. So that no row blocks a job for ever, sinks have `errors` as sources
// do (bad_rows.hpp). The option of the running code counts, also for restored rows:
//
//   Fail     the job fails with the server's reason, the column and the row; the default
//   Skip     the row is left out, counted and reported in a warning
//   Collect  the row becomes a record of a dead-letter stream: orders.sink_with_bad_rows("orders", table).sink("refused", JsonFile{…})
//
// Each refused row is in that stream exactly once, across any restarts. It is refused when its checkpoint is complete, so the next
// checkpoint covers it; refusals.hpp says what keeps it in between. A job whose input ends takes one more checkpoint for that. A job that
// is stopped does not: it warns, and the refused rows of its last checkpoint come when it is resumed.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include <weir/connectors/bad_rows.hpp>
#include <weir/connectors/skipped_rows.hpp>

namespace weir {

/// A row that could not be written.
struct RefusedRow {
  std::string place = {};    // the sink's table, topic, queue or keys
  std::string column = {};   // empty when the fault is not known to be a column's
  std::string message = {};  // why
  std::string text = {};     // the whole row, in the form that the connector's manual page describes
};
WEIR_LAZY_RECORD(RefusedRow, place, column, message, text);

/// The first of some staged rows, for people and for RefusedRow::text. Called on the task's thread and on the sink's.
using DescribeRow = std::function<std::string(std::string_view rows, const std::string& layout)>;

/// For a DescribeRow: appends a JSON string, or a list of numbers if the bytes are not UTF-8.
void append_json_bytes(std::string& out, std::string_view bytes);

/// The reason, and the beginning of the row.
std::string one_line(const RefusedRow& row);

/// Throws a PermanentFailure that names the row and the way on.
[[noreturn]] void fail_for(const RefusedRow& row);

/// What a sink's task does with the rows that were left out. Those that it has not yet emitted are state. For the task's thread.
class RefusedRows {
 public:
  /// Within open().
  RefusedRows(const std::string& place, BadRowOptions options, OperatorContext& context);

  /// Emits nothing, so it may be called at a snapshot, and when the task has finished.
  void add(RefusedRow row);
  /// Emits what was collected, or passes it to `take` if that is set, and warns if it is time to.
  void flush(const std::function<void(const RefusedRow&)>& take = {});
  /// The refused rows that are not yet emitted.
  const std::vector<RefusedRow>& collected() const { return collected_; }

 private:
  const BadRowOptions options_;
  OperatorContext& context_;
  std::vector<RefusedRow>& collected_;
  SkippedRows skipped_;
};

}  // namespace weir
