// Resolves a host and port to socket addresses, and opens TCP sockets for them.
#pragma once

#include <cstdint>
#include <vector>

#include <sys/socket.h>

#include <weir/base/address.hpp>
#include <weir/base/descriptor.hpp>

namespace weir {

struct SocketAddress {
  sockaddr_storage bytes;
  socklen_t size;

  const sockaddr* get() const { return reinterpret_cast<const sockaddr*>(&bytes); }
};

/// Decides what the host "*" means: this machine to connect to, or all of its addresses to listen at.
enum class AddressUse : std::uint8_t { Connect, Listen };

/// Returns at least one address, in order of preference. May block on DNS. The Error contains only the reason.
Result<std::vector<SocketAddress>> look_up(const Address& address, AddressUse use = AddressUse::Connect);

/// A TCP socket of the address's family that does not block and is not inherited. If it is not valid, errno says why.
Descriptor socket_for(const SocketAddress& address);
/// The same, listening at the address.
Descriptor listening_socket(const SocketAddress& address, int backlog);

}  // namespace weir
