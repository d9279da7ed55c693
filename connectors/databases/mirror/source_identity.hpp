// A mirror that starts without state replaces the rows of its predecessor. The name of the source database does not identify that
// predecessor, because shards and staging servers have the same names as production.
#pragma once

#include <weir/connectors/table_definition.hpp>

namespace weir::databases {

/// Compares the results of server_identity_query(). For PostgreSQL, only the system identifier after the slash survives a restart or a
/// failover. Definitions that Weir 0.21 stored lack it, and match any server.
inline bool is_from_same_server(const TableDefinition& one, const TableDefinition& other) {
  if (one.product != Product::Postgres || other.product != Product::Postgres) return one.server == other.server;
  const std::size_t first = one.server.find('/');
  const std::size_t second = other.server.find('/');
  return first == std::string::npos || second == std::string::npos || one.server.substr(first) == other.server.substr(second);
}

}  // namespace weir::databases
