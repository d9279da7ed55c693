// PostgreSQL as the target of CREATE DATABASE ... AS DATABASE.
#include <weir/postgres/postgres_mirror.hpp>
#include <weir/postgres_tables/postgres_address.hpp>
#include <weir/tables/database_sink.hpp>

namespace weir::rows {
namespace {

PostgresMirror postgres_mirror_of(const DatabaseWrite& write) {
  const postgres::Server server = jdbc_address(write.connection).server;
  return {.connection = server.connection,
          .password = server.password,
          .database = write.database,
          .policy = write.policy,
          .key_password = server.key_password};
}

}  // namespace

extern "C" void weir_postgres_database_sink(const DatabaseWrite& write, MirrorFactory& factory) {
  factory = [sink = postgres_mirror_of(write)] { return sink.writer(); };
}

extern "C" void weir_postgres_database_target(const DatabaseWrite& write, MirrorSourceOptions& options) {
  options = postgres_mirror_of(write).source_options();
}

}  // namespace weir::rows
