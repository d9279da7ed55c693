// An unbounded job must report skipped rows while it runs. Sources and sinks count them here, in the operator's metric `bad_rows` and in
// warnings:
//
//   bids: warning: 3 bad rows of bids/2 skipped; the first: bids/2:1042:7: …
//   bids: warning: 250 more bad rows of bids/2 skipped; the first: bids/2:1977:1: …
//
// The first warning is delayed by a second, so that a short file gets only one. Later warnings back off from ten seconds to five minutes.
// The destructor reports the remaining rows. For the task's thread.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include <weir/dataflow/operator.hpp>

namespace weir {

class SkippedRows {
 public:
  /// `place` is the file, partition, queue or table that the rows are from or for.
  SkippedRows(std::string place, OperatorContext& context);
  SkippedRows(const SkippedRows&) = delete;
  SkippedRows& operator=(const SkippedRows&) = delete;
  ~SkippedRows();

  /// Shows the metric from now on, though no row was bad yet.
  void show_metric();
  /// Counts a row that is left out. `why` names the row and its fault.
  void skip(const std::string& why);
  /// Counts a row that goes to a stream of bad rows, which needs no warning.
  void count();
  /// Warns if it is time to, or has the task woken when it is. Call it after each batch, and whenever the task's timer has rung.
  void tell_if_due();

 private:
  void report();

  const std::string place_;
  OperatorContext& context_;
  const std::string operator_;              // its name, which outlives the context
  std::shared_ptr<MetricCell> metric_;      // owned with the operator's metrics
  std::uint64_t unreported_ = 0;            // rows
  std::string first_;                       // why the first of them was skipped
  std::optional<ProcessingTime> deadline_;  // of the next warning
  Duration pause_{0};                       // before that one; 0: none was given yet
};

}  // namespace weir
