#include <weir/actors/tcp_socket.hpp>

#include <cerrno>
#include <cstring>
#include <memory>

#include <netdb.h>
#include <netinet/in.h>

namespace weir {
namespace {

Error last_error() { return Error{std::strerror(errno)}; }

const sockaddr* plain(const SocketAddress& address) { return reinterpret_cast<const sockaddr*>(&address.bytes); }

Descriptor new_socket(const SocketAddress& address) {
  return Descriptor(::socket(address.bytes.ss_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
}

}  // namespace

Result<std::vector<SocketAddress>> look_up(const Address& address) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  const int error = ::getaddrinfo(address.host.c_str(), std::to_string(address.port).c_str(), &hints, &found);
  if (error != 0) return error == EAI_SYSTEM ? last_error() : Error{::gai_strerror(error)};
  const std::unique_ptr<addrinfo, decltype(&::freeaddrinfo)> owner(found, &::freeaddrinfo);
  std::vector<SocketAddress> addresses;
  for (; found != nullptr; found = found->ai_next) {
    std::memcpy(&addresses.emplace_back().bytes, found->ai_addr, found->ai_addrlen);
    addresses.back().size = found->ai_addrlen;
  }
  return addresses;
}

Result<Descriptor> listening_socket(const Address& address) {
  const auto addresses = look_up(address);
  if (!addresses) return addresses.error();
  Result<Descriptor> listening = Error{"it has no address"};
  for (const SocketAddress& each : *addresses) {
    Descriptor socket = new_socket(each);
    const int on = 1;
    ::setsockopt(socket.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
    if (::bind(socket.get(), plain(each), each.size) == 0 && ::listen(socket.get(), SOMAXCONN) == 0) return socket;
    listening = last_error();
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
  Descriptor socket = new_socket(address);
  if (!socket.valid()) return last_error();
  if (::connect(socket.get(), plain(address), address.size) != 0 && errno != EINPROGRESS) return last_error();
  return socket;
}

std::string connecting_error(const Descriptor& socket) {
  int error = 0;
  socklen_t size = sizeof error;
  if (::getsockopt(socket.get(), SOL_SOCKET, SO_ERROR, &error, &size) != 0) error = errno;
  return error == 0 ? "" : std::strerror(error);
}

}  // namespace weir
