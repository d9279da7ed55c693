#include <weir/queues_tables/queue_table.hpp>

#include <weir/base/address.hpp>
#include <weir/base/text.hpp>

namespace weir::rows {

QueueServer queue_server_of(const TableOptions& options, std::optional<std::int64_t> tls_port) {
  QueueServer server{.user = options.text("username").value_or(""),
                     .password = options.secret("password"),
                     .tls = options.enabled("tls"),
                     .authorities = options.text("tls.authorities").value_or("")};
  if (!server.tls && options.has("tls.authorities")) options.refuse_without("tls.authorities", {"tls"}, "needs 'tls' = 'true'");
  const std::string host = options.required("host");
  const bool is_ipv6 = host.find(':') != host.rfind(':') && !host.starts_with('[');
  const std::int64_t port = server.tls && tls_port && !options.has("port") ? *tls_port : *options.integer("port");
  server.address = (is_ipv6 ? "[" + host + "]" : host) + ":" + std::to_string(port);
  const bool has_port = !is_ipv6 && host.find(':') != std::string::npos && !host.ends_with(']');
  // The text is not shown, since it may be a URL with a password.
  if (has_port || host.find_first_of("/@") != std::string::npos || !parse_address(server.address))
    options.refuse("host", "must be a name or an address, without a scheme, a user or a port");
  return server;
}

std::string one_option_of(const TableOptions& options, const std::vector<std::string>& keys) {
  std::string found;
  for (const std::string& key : keys) {
    if (!options.has(key)) continue;
    if (!found.empty()) options.refuse(key, "cannot be given with '" + found + "'");
    if (options.required(key).empty()) options.refuse(key, "must not be empty");
    found = key;
  }
  if (found.empty()) throw TableError("option '" + joined(keys, "' or '") + "' is missing");
  return found;
}

void refuse_beside(const TableOptions& options, const std::string& chosen, std::initializer_list<const char*> keys) {
  for (const char* key : keys) {
    if (options.has(key)) options.refuse(key, "cannot be given with '" + chosen + "'");
  }
}

}  // namespace weir::rows
