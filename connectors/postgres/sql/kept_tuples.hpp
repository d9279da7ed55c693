// Keeps the rows of postgres-cdc tables (kept_rows.hpp), as the texts of the columns that a scan reads. For the task's thread.
#pragma once

#include <weir/postgres/capture_options.hpp>
#include <weir/postgres/capture_progress.hpp>
#include <weir/tables/kept_rows.hpp>

namespace weir::rows {

class KeptTuples {
 public:
  /// Declares the state. Borrows all arguments.
  KeptTuples(const postgres::CaptureOptions& options, const postgres::SlotProgress& progress, OperatorState& state);

  /// Call it when the progress has been arranged, before all other functions.
  void start();
  /// Call it for every step. `now` gives the time of the retractions for a change that has no place in the log.
  void on_step(const postgres::CaptureStep& step, const std::function<EventTime()>& now);
  /// For a step with rows, of a table that is kept. If its old row is not the one that was emitted, because of an unlogged change, it
  /// returns the step with that row instead.
  std::optional<postgres::Captured> apply(const postgres::Captured& captured);
  /// Returns deletions of some removed rows, or none if there are no such rows.
  std::vector<postgres::Captured> retract_some();
  void report_overflow(databases::KeepingOverflow& overflow) const { kept_.report_overflow(overflow); }

 private:
  struct OpenTable {
    KeptTable* rows = nullptr;
    PostgresIdentity identity = PostgresIdentity::Full;
  };

  const postgres::CapturedTable& declared(std::size_t index) const;
  std::optional<std::size_t> index_of(const KeptHeader& header) const;
  KeptLayout layout_of(std::size_t index) const;

  const postgres::CaptureOptions& options_;
  const postgres::SlotProgress& progress_;
  KeptRows kept_;
  std::map<std::size_t, OpenTable> open_;  // by the index in the progress
};

}  // namespace weir::rows
