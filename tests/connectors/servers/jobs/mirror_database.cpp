// Mirrors a MySQL database into PostgreSQL, or the other way round. tests/connectors/servers/mirror_long.py runs it.
#include <weir/mysql/mysql.hpp>
#include <weir/postgres/postgres.hpp>
#include <weir/weir.hpp>

WEIR_JOB(mirror_database) {
  const auto password = weir::Secret::environment("SHOP_PASSWORD");
  const std::string postgres = "host=127.0.0.1 user=weir port=" + options.get("postgres", {.help = "the port of PostgreSQL"});
  weir::MySqlServer mysql{
      .hosts = "127.0.0.1:" + options.get("mysql", {.help = "the port of MySQL"}), .user = "weir", .password = password};
  const std::string source = options.get("source", {.help = "the database to read"});
  const std::string target = options.get("target", {.help = "the database to create"});
  const weir::MirrorPolicy policy{.schema_changes = {options, "schema-change-behavior"}};

  if (options.get("from", {.help = "the server of the source", .choices = {"mysql", "postgres"}}) == "mysql") {
    mysql.database = source;
    const weir::PostgresMirror sink{
        .connection = postgres + " dbname=postgres", .password = password, .database = target, .policy = policy};
    pipeline.source("changes", weir::MySqlDatabaseChanges{.server = mysql, .mirror = sink.source_options()}).sink("copy", sink);
  } else {
    mysql.database = target;
    pipeline
        .source("changes",
                weir::PostgresDatabaseChanges{.connection = postgres + " dbname=" + source, .password = password, .slot = target})
        .sink("copy", weir::MySqlMirror{.server = mysql, .policy = policy});
  }
}
