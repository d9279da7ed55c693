// MySQL and MariaDB as the target of CREATE DATABASE ... AS DATABASE.
#include <weir/mysql/mysql_mirror.hpp>
#include <weir/mysql_tables/mysql_address.hpp>
#include <weir/tables/database_sink.hpp>

namespace weir::rows {
namespace {

MySqlMirror mysql_mirror_of(const DatabaseWrite& write) {
  MySqlMirror sink{.server = mysql_address(write.connection).server, .policy = write.policy};
  sink.server.database = write.database;
  return sink;
}

}  // namespace

extern "C" void weir_mysql_database_sink(const DatabaseWrite& write, MirrorFactory& factory) {
  factory = [sink = mysql_mirror_of(write)] { return sink.writer(); };
}

extern "C" void weir_mysql_database_target(const DatabaseWrite& write, MirrorSourceOptions& options) {
  options = mysql_mirror_of(write).source_options();
}

}  // namespace weir::rows
