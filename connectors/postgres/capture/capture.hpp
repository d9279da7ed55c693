// Reads tables and then their changes, with nothing missing and nothing twice, wherever the reading is interrupted. Each connection goes
// through the same stages, and skips what is done:
//
//   replication_slot   is this the server, and has its slot the job's position?
//   catalog_watch      can the tables be captured, and are they the same?
//   table_copy         their rows, under a snapshot
//   log_reader         their changes
//
// For the thread of a feed, except confirm() and log_end().
#pragma once

#include <weir/postgres/catalog_watch.hpp>
#include <weir/postgres/log_reader.hpp>

namespace weir::postgres {

class Capture {
 public:
  Capture(CaptureOptions options, SlotProgress progress, OperatorContext& context)
      : session_(std::move(options), std::move(progress), context), watch_(session_) {}

  /// Continues from where the last call got to. Ends only by throwing.
  void run(Feed<Captured>& feed);
  /// The job will never need the log before this position again.
  void confirm(Lsn lsn) { places_.confirmed = lsn; }
  /// Where the server's log ended a moment ago; 0 while the log is not being read.
  Lsn log_end() const { return places_.log_end; }

 private:
  void prepare();

  CaptureSession session_;
  CatalogWatch watch_;
  LogPlaces places_;
};

}  // namespace weir::postgres
