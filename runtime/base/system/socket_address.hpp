// From a host and a port to the addresses that the system's socket calls take, and to a TCP socket that listens at one.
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

/// All addresses of a host, at least one, the best first. May wait for a name service. The Error gives only the reason.
Result<std::vector<SocketAddress>> look_up(const Address& address, AddressUse use = AddressUse::Connect);

/// A TCP socket of the address's family that does not block and is not inherited. If it is not valid, errno says why.
Descriptor socket_for(const SocketAddress& address);
/// The same, listening at the address.
Descriptor listening_socket(const SocketAddress& address, int backlog);

}  // namespace weir
