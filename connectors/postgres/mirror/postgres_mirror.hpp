// Mirrors a stream of database changes into PostgreSQL, exactly once and in whole source transactions:
//
//   changes.sink("copy", PostgresMirror{.connection = "host=db dbname=postgres user=weir", .database = "shop_copy"});
//
// The sink creates the database, its schemas and its tables, and follows schema changes as its policy says.
#pragma once

#include <weir/connectors/mirror_writer.hpp>
#include <weir/connectors/secret.hpp>
#include <weir/connectors/source_options.hpp>

namespace weir {

struct PostgresMirror {
  static constexpr bool may_refuse = true;
  static constexpr std::uint32_t max_parallelism = 1;

  std::string connection = {};  // libpq's, to a database that exists
  Secret password = {};
  std::string database = {};  // created if it is missing; empty: that of the connection
  MirrorPolicy policy = {};
  std::size_t buffer_bytes = kStagedBytes;
  Secret key_password = {};  // of the client's encrypted `sslkey`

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
