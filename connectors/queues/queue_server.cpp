#include <weir/queues/queue_server.hpp>

#include <weir/base/address.hpp>

namespace weir {

TcpAddress tcp_address(const QueueServer& server, const std::string& system) {
  const auto address = parse_address(server.address);
  // The text is not shown, since it may be a URL with a password.
  if (!address) throw PermanentFailure(system + ": .address must be HOST:PORT, without a scheme, a user or a password");
  if (!server.tls && !server.authorities.empty()) throw PermanentFailure(system + ": .authorities needs .tls = true");
  return {address->host, address->port};
}

}  // namespace weir
