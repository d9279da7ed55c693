// The entry point by which CREATE DATABASE ... AS DATABASE gets the changes of a whole database from a SQL module.
#pragma once

#include <weir/connectors/database_change.hpp>
#include <weir/connectors/source_options.hpp>
#include <weir/tables/table_nodes.hpp>

namespace weir::rows {

struct DatabaseScan {
  /// As of a jdbc table: 'url', which ends in the database and its parameters, 'username' and the secrets. 'table-name' is a placeholder.
  TableOptions connection;
  std::string database;
  /// The OPTIONS hint, with the rules and defaults of the module's CDC connector. It has no address, user or table names.
  TableOptions capture;
  databases::TableFilter tables;
  MirrorSourceOptions mirror;
};

/// A module defines `extern "C" void weir_NAME_database_source(...)` with this signature. It sets `node` to a source_node() of
/// DatabaseChange records that implements SourceTransactions. It contacts no server, and throws TableError.
using DatabaseSourceEntry = void(const DatabaseScan& scan, GraphNode& node);

}  // namespace weir::rows
