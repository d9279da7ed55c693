#include <weir/postgres/trial_slot.hpp>

#include <weir/postgres/capture_session.hpp>

namespace weir::postgres {

void TrialSlot::create(CaptureSession& session, const std::string& original) {
  owner_ = session.connect(Connection::Mode::Replication);
  if (original.empty())
    session.run_telling_waits(*owner_, "CREATE_REPLICATION_SLOT " + quote_name(name()) + " TEMPORARY LOGICAL pgoutput NOEXPORT_SNAPSHOT");
  else owner_->run("SELECT pg_copy_logical_replication_slot(" + quote_text(original) + ", " + quote_text(name()) + ", true)");
}

void TrialSlot::advance(Lsn lsn) {
  if (!owner_) return;
  const std::string position = quote_text(lsn_text(lsn));
  try {
    owner_->run("SELECT pg_replication_slot_advance(slot_name, " + position +
                ") FROM pg_replication_slots WHERE slot_name = " + quote_text(name()) + " AND confirmed_flush_lsn < " + position);
  } catch (const Failure&) {
    owner_.reset();  // any error ends a temporary slot
    throw;
  }
}

}  // namespace weir::postgres
