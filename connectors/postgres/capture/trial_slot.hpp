// The slot of a trial is temporary, so the server drops it however the trial ends. Such a slot belongs to one connection, while the
// snapshot and the log are read on others. This class therefore holds it on a connection of its own, and each log reader streams from a
// temporary copy. For the thread of a feed. The functions throw as those of Connection do.
#pragma once

#include <weir/postgres/connection.hpp>
#include <weir/postgres/log_message.hpp>

namespace weir::postgres {

class CaptureSession;

class TrialSlot {
 public:
  /// Empty unless there is a slot.
  std::string name() const { return owner_ ? "weir_trial_" + std::to_string(owner_->process()) : ""; }

  /// Replaces the slot by a copy of `original`, which may be in use, or by one at the end of the log if that is empty.
  void create(CaptureSession& session, const std::string& original);
  /// Releases the log before a position. Does nothing without a slot.
  void advance(Lsn lsn);

 private:
  std::unique_ptr<Connection> owner_;
};

}  // namespace weir::postgres
