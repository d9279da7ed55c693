// Captures a whole database. A new job checks the server, publishes the tables and copies them. From then on, the thread takes turns between
// the log (database_log.hpp), slices of the tables that must be copied (database_copier.hpp), and the requests in its mailbox.
#pragma once

#include <weir/connectors/reader_mailbox.hpp>
#include <weir/postgres/database_log.hpp>

namespace weir::postgres {

struct CapturedDatabase {
  databases::TableFilter filter;
  MirrorSourceOptions options;
  std::shared_ptr<databases::ReaderMailbox> mailbox;  // owned with the task
};

/// For the thread of a feed. Continues from the session's progress, and ends only by throwing.
[[noreturn]] void capture_database(CaptureSession& session, LogPlaces& places, const CapturedDatabase& database);

}  // namespace weir::postgres
