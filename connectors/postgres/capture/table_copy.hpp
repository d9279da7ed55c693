// Reads the rows that tables have, so that nothing is missing and nothing comes twice when their changes follow.
//
// A table is copied in the order of its primary key, under a snapshot whose place in the log is known. A snapshot ends with its
// connection, so after an interruption the copy goes on behind the last key under a new one. Each range of keys thus has its own place in
// the log. The log is read from the first of these, and a change is left out if the copy of its key's range already had it.
#pragma once

#include <weir/postgres/catalog_watch.hpp>

namespace weir::postgres {

/// Copies, under one snapshot, what is not copied yet of the tables that start with one. `server` is a replication connection.
void copy_tables(Connection& server, CaptureSession& session, CatalogWatch& watch);

}  // namespace weir::postgres
