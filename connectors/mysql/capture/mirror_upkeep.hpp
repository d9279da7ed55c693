// The work of a mirror's capture between two transactions: the requests in its mailbox, the copies that move to the background, and the
// tables that a grant makes readable. Lives in the capture's thread.
#pragma once

#include <weir/mysql/log_reader.hpp>

namespace weir::mysql::cdc {

class MirrorUpkeep {
 public:
  MirrorUpkeep(CaptureSession& session, SchemaTracker& schemas, LogReader& log);

  /// It is cheap if there is nothing to do.
  void run();

 private:
  using Clock = std::chrono::steady_clock;

  void serve(const databases::ReaderRequest& request);
  void limit_wait();
  void find_readable_tables();

  CaptureSession& session_;
  SchemaTracker& schemas_;
  LogReader& log_;
  const Scan& scan_;
  Clock::time_point next_run_;
  Clock::time_point next_retry_;
  Clock::time_point next_listing_;
  std::optional<Clock::time_point> waiting_since_;  // for a copy
};

}  // namespace weir::mysql::cdc
