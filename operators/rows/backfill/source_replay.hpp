// The sources of a backfill. A replay reads the splits of a live source from their beginning, and never on purpose beyond its positions.
// When it is close behind, it delays each barrier until it has reached the positions that the live source has at that barrier. A checkpoint
// is marked as ready only if all positions are equal, so no result depends on timing. All factories must make a ReadSplits.
#pragma once

#include <weir/dataflow/operator.hpp>

namespace weir::rows {

struct ReplaySpec {
  std::string title;                  // in messages
  double rows_per_second = 0;         // of all tasks together, in addition to the rate of the live source
  bool needs_all_input = true;        // otherwise the rows that are left suffice
  bool ignores_start_option = false;  // logs are read from their beginning
  bool is_snapshot = false;           // of change data capture, which has one split and confirms its positions to its server
};

/// Connects a live source with its replays, which must have its parallelism.
class SourceReplays {
 public:
  SourceReplays();

  OperatorFactory live(OperatorFactory source) const;
  OperatorFactory replay(OperatorFactory source, ReplaySpec spec);

  struct Links;

 private:
  std::shared_ptr<Links> links_;  // shared with the factories and their operators
};

}  // namespace weir::rows
