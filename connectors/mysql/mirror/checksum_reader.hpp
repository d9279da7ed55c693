// MySQL or MariaDB as one side of a mirror's verification.
#pragma once

#include <weir/connectors/database_reader.hpp>
#include <weir/mysql/connection.hpp>

namespace weir::mysql {

/// The connection is to the database of the tables.
std::unique_ptr<databases::DatabaseReader> make_checksum_reader(std::unique_ptr<Connection> connection);

/// In the connection's database.
bool has_table(Connection& server, const std::string& table);

}  // namespace weir::mysql
