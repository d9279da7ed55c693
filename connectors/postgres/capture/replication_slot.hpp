// Verifies and prepares the server, the publication and the slot to which a job's WAL position belongs. Without these checks, the server
// would silently skip changes that it no longer has or does not have yet.
#pragma once

#include <set>

#include <weir/postgres/capture_session.hpp>

namespace weir::postgres {

/// On a replication connection: fails the job unless the server's log has the job's position.
ServerIdentity identify_server(Connection& server, const CaptureSession& session);

void require_logical_log(Connection& server);

/// Fails unless the job may use its slot, or can create it. It changes nothing, and precedes all changes of the publication.
void check_slot(Connection& server, CaptureSession& session);

bool has_publication(Connection& server, const std::string& name);
/// Creates the publication or adds tables to it, as far as the options allow. Callers check the result.
void publish(Connection& server, CaptureSession& session, const std::set<std::string>& tables);
/// For a publication with none of the job's tables: whether it may belong to another job, whose slot this one would advance.
bool may_be_foreign(Connection& server, const CaptureSession& session);

/// Makes the publication, and adds to it the tables that the job has not begun to read. `shapes` are those of all tables.
void prepare_publication(Connection& server, CaptureSession& session, const std::vector<TableShape>& shapes);

/// On a replication connection: makes the slot of a new job, or checks that of one that continues. Returns the place from which the slot
/// keeps the log.
Lsn require_slot(Connection& server, CaptureSession& session);

struct SlotStart {
  std::string name;
  Lsn lsn = 0;
};
/// Calls require_slot(), and returns the slot to stream from. Unless the job owns it, that is a copy which ends with the connection.
SlotStart slot_to_read(Connection& server, CaptureSession& session);

/// A random name, so that no other job uses the slot.
std::string generated_slot_name();
/// Drops the slot on a new connection, and a publication with a generated name. Throws Failure if the slot has another reader, or if it is
/// not the one that `read` refers to, which may be empty for a generated name. Blocks for some seconds at most.
void drop_slot(const CaptureOptions& options, const SlotProgress& read = {});

}  // namespace weir::postgres
