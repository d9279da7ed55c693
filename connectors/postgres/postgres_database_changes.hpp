// Reads all tables of a database and then their changes over one replication slot, with their definitions in the same stream:
//
//   pipeline.source("shop", PostgresDatabaseChanges{.connection = "host=db dbname=shop", .slot = "shop_mirror"})
//
// Guarantee: applying the records in order reproduces the database, through restarts and schema changes (database_change.hpp).
//
// The server needs wal_level=logical, and each table a primary key or REPLICA IDENTITY FULL. Caveat: the server keeps its log for the slot
// until the job has read it, so drop the slot of a job that will not run again.
#pragma once

#include <weir/connectors/database_change.hpp>
#include <weir/connectors/source_options.hpp>
#include <weir/postgres/capture_options.hpp>
#include <weir/postgres/row_source.hpp>

namespace weir {
namespace postgres {

/// The options have no tables.
std::unique_ptr<Source<DatabaseChange>> database_source(CaptureOptions options, databases::TableFilter tables,
                                                        MirrorSourceOptions mirror = {});

}  // namespace postgres

struct PostgresDatabaseChanges {
  using Record = DatabaseChange;
  static constexpr bool has_event_time = false;
  static constexpr bool transactional = true;

  std::string connection = {};  // libpq's: "host=db dbname=shop user=weir", or a URI
  Secret password = {};
  std::string slot = {};  // the name of the replication slot and the publication; both are created if they are missing
  databases::TableFilter tables = {};
  std::string publication = {};  // if it does not have the name of the slot; tables are not added to one that exists
  Duration check_every = kPostgresCheckEvery;
  MirrorSourceOptions mirror = {};  // from the source_options() of a mirror's sink

  std::unique_ptr<Source<Record>> make() const;
};

}  // namespace weir
