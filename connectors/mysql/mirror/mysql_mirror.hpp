// Mirrors a stream of database changes into MySQL or MariaDB, exactly once and in whole source transactions:
//
//   changes.sink("copy", MySqlMirror{.server = {.hosts = "db", .user = "weir", .database = "shop_copy"}});
//
// The sink creates the database and its tables, and follows schema changes as its policy says.
#pragma once

#include <weir/connectors/mirror_writer.hpp>
#include <weir/connectors/source_options.hpp>
#include <weir/mysql/mysql_server.hpp>

namespace weir {

struct MySqlMirror {
  static constexpr bool may_refuse = true;
  static constexpr std::uint32_t max_parallelism = 1;

  MySqlServer server = {};
  MirrorPolicy policy = {};
  std::size_t buffer_bytes = kStagedBytes;

  static std::string commit_group() { return {}; }
  template <std::same_as<DatabaseChange> T>
  databases::MirrorWriterPtr make() const {
    return writer();
  }
  databases::MirrorWriterPtr writer() const;
  /// For the source's field `mirror`, with which it holds and copies single tables, and can verify the target.
  MirrorSourceOptions source_options() const;
};

}  // namespace weir
