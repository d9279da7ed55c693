// Reads all tables of a MySQL or MariaDB database into one stream, with their definitions and schema changes (database_change.hpp):
//
//   pipeline.source("shop", MySqlDatabaseChanges{.server = {.hosts = "db", .user = "weir", .database = "shop"}})
//
// Guarantee: exactly once. Tables that are created later are read too.
#pragma once

#include <weir/connectors/database_change.hpp>
#include <weir/mysql/capture_source.hpp>

namespace weir {

struct MySqlDatabaseChanges {
  using Record = DatabaseChange;
  static constexpr bool has_event_time = false;
  static constexpr bool transactional = true;

  MySqlServer server = {};  // its `database` is read
  databases::TableFilter tables = {};
  MySqlStart start = {};
  std::size_t chunk_rows = kMySqlChunkRows;
  MirrorSourceOptions mirror = {};  // from the source_options() of a mirror's sink

  mysql::cdc::CaptureOptions capture_options() const;
  std::unique_ptr<Source<Record>> make() const;
};

}  // namespace weir
