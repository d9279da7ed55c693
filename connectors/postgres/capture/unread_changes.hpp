// A new job may find its slot already there, with changes that the previous reader has not confirmed. It would skip them if it takes a
// snapshot, which deletes nothing from a target that this reader has filled, or if they are older than its publication, which the server
// looks up as of each change.
#pragma once

#include <weir/postgres/capture_session.hpp>

namespace weir::postgres {

/// Refuses such a start or warns, as CaptureOptions::unread says. The slot must exist and have no reader, and is not changed.
void check_unread_changes(Connection& server, CaptureSession& session);

}  // namespace weir::postgres
