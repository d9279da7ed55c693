#include <weir/base/socket_address.hpp>

#include <cerrno>
#include <cstring>
#include <memory>

#include <netdb.h>

#include <weir/base/confinement.hpp>

namespace weir {

Result<std::vector<SocketAddress>> look_up(const Address& address, AddressUse use) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  hints.ai_flags = use == AddressUse::Listen ? AI_PASSIVE : 0;
  addrinfo* found = nullptr;
  const int error = ::getaddrinfo(address.host.c_str(), std::to_string(address.port).c_str(), &hints, &found);
  if (error != 0) return Error{error == EAI_SYSTEM ? std::strerror(errno) : ::gai_strerror(error)};
  const std::unique_ptr<addrinfo, decltype(&::freeaddrinfo)> owner(found, &::freeaddrinfo);
  std::vector<SocketAddress> addresses;
  for (; found != nullptr; found = found->ai_next) {
    if (confinement() != nullptr && is_instance_metadata(*found->ai_addr)) continue;
    std::memcpy(&addresses.emplace_back().bytes, found->ai_addr, found->ai_addrlen);
    addresses.back().size = found->ai_addrlen;
  }
  if (addresses.empty()) return Error{"the jobs of developers cannot connect to link-local and metadata addresses"};
  return addresses;
}

Descriptor socket_for(const SocketAddress& address) {
  return Descriptor(::socket(address.bytes.ss_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
}

Descriptor listening_socket(const SocketAddress& address, int backlog) {
  Descriptor socket = socket_for(address);
  if (!socket.valid()) return socket;
  const int on = 1;
  ::setsockopt(socket.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  if (::bind(socket.get(), address.get(), address.size) != 0 || ::listen(socket.get(), backlog) != 0) socket.reset();
  return socket;
}

}  // namespace weir
