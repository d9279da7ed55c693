#include <weir/actors/tcp_socket.hpp>

#include <cerrno>
#include <cstring>

#include <netinet/in.h>

namespace weir {
namespace {

Error tcp_error(int number) { return {std::strerror(number), number == ECONNREFUSED ? kPortClosed : SharedErrorDetails()}; }

}  // namespace

Result<Descriptor> listening_socket(const Address& address) {
  const auto addresses = look_up(address);
  if (!addresses) return addresses.error();
  Result<Descriptor> listening = Error{"it has no address"};
  for (const SocketAddress& each : *addresses) {
    if (Descriptor socket = listening_socket(each, SOMAXCONN); socket.valid()) return socket;
    listening = tcp_error(errno);
  }
  return listening;
}

std::uint16_t port_of(const Descriptor& socket) {
  sockaddr_storage address{};
  socklen_t size = sizeof address;
  ::getsockname(socket.get(), reinterpret_cast<sockaddr*>(&address), &size);
  const bool six = address.ss_family == AF_INET6;
  return ntohs(six ? reinterpret_cast<const sockaddr_in6&>(address).sin6_port : reinterpret_cast<const sockaddr_in&>(address).sin_port);
}

Result<Descriptor> connecting_socket(const SocketAddress& address) {
  Descriptor socket = socket_for(address);
  if (!socket.valid()) return tcp_error(errno);
  if (::connect(socket.get(), address.get(), address.size) != 0 && errno != EINPROGRESS) return tcp_error(errno);
  return socket;
}

Result<void> connecting_error(const Descriptor& socket) {
  int error = 0;
  socklen_t size = sizeof error;
  if (::getsockopt(socket.get(), SOL_SOCKET, SO_ERROR, &error, &size) != 0) error = errno;
  return error == 0 ? Result<void>() : tcp_error(error);
}

}  // namespace weir
