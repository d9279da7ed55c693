// The options that the tables of message queues have in common. Planning reads no secret. The functions throw TableError.
#pragma once

#include <weir/queues/queue_server.hpp>
#include <weir/tables/table_options.hpp>

namespace weir::rows {

/// Reads the options of the group queue. `tls_port` replaces the default of 'port' if the table uses TLS.
QueueServer queue_server_of(const TableOptions& options, std::optional<std::int64_t> tls_port = {});

/// Which of the keys the table has. It must have exactly one, and not an empty one.
std::string one_option_of(const TableOptions& options, const std::vector<std::string>& keys);
/// Refuses these options, which have no meaning together with `chosen`.
void refuse_beside(const TableOptions& options, const std::string& chosen, std::initializer_list<const char*> keys);

}  // namespace weir::rows
