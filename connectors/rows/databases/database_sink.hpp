// The entry point by which CREATE DATABASE ... AS DATABASE gets its sink from a SQL module.
#pragma once

#include <weir/connectors/mirror_writer.hpp>
#include <weir/connectors/source_options.hpp>
#include <weir/tables/table_options.hpp>

namespace weir::rows {

struct DatabaseWrite {
  TableOptions connection;  // for a catalog: as of a table in its default database
  std::string database;
  TableOptions options;  // of the WITH clause, with their rules
  MirrorPolicy policy;
};

using MirrorFactory = std::function<databases::MirrorWriterPtr()>;

/// A module defines `extern "C" void weir_NAME_database_sink(...)` with this signature. It contacts no server, and throws TableError.
using DatabaseSinkEntry = void(const DatabaseWrite& write, MirrorFactory& factory);
/// The same for `weir_NAME_database_target`, which all modules but that of Kafka define too.
using DatabaseTargetEntry = void(const DatabaseWrite& write, MirrorSourceOptions& options);

}  // namespace weir::rows
